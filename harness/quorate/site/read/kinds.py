"""How each kind of file is known. The content decides, because people name files freely."""

import re

BY_NAME = {
    "hosts": r"hosts(\.txt)?",
    "lvm": r"lvm(local)?\.conf",
    "network": r"interfaces|interfaces\.d/[^/]+|[^/]+\.netdev|ifcfg-[^/]+",
    "sbd": r"sbd",
    "units": r"systemctl_show[^/]*",
    "meminfo": r"meminfo(\.txt)?",
    "kernel": r"min_ttl_ms|sched_rr_timeslice_ms|tcp_mtu_probing",
    "setting": r"((corosync|pacemaker|libvirtd)\.service|tmpfiles|sysctl)\.d/[^/]+\.conf"
    r"|etc/sysctl\.conf|resume-paused-vm",
    "missing": r"missing-handlers\.txt",
    "unreadable": r"unreadable\.txt",
    "ignore": r"\.quorate-ignore",
    "running": r"running/[^/]+\.out",
}
PCS = (
    r"pcs\ +(?:[-\\]|(?:resource|stonith|constraint|property|cluster|quorum|node|tag|alert"
    r"|host|config|status)\b)"
)
ARGUMENTS = r"(?:\ (?:[^\n|;&]|(?<=\\)\n){0,999}?)?\ "
CHANGING_TOOL = (
    rf"(?:crm_(?:attribute|standby){ARGUMENTS}(?:-[qQVz]*[vD]|--(?:up|del|attr-v))"
    rf"|crm_resource{ARGUMENTS}(?:-[QVmzf]*[pdMBUDS]|--(?:set-p|del|move|migrate|ban|clear|un-))"
    rf"|cibadmin{ARGUMENTS}(?:-[Vfcsl]*[CMRDdPE]|--(?:cre|mod|rep|del|pat|era)))"
)
"""A call of one of Pacemaker's tools that changes the configuration."""
DRBD_OPTION = (
    r"(?:protocol\s+[ABC]\b|(?:fencing|(?:un)?fence-peer|(?:after|before)-resync-target|quorum"
    r"|after-sb-\dpri|allow-two-primaries|on-no-[\w-]+|on-io-error|split-brain|become-primary-on"
    r"|ko-count|ping-(?:int|timeout)|auto-promote|meta-disk|[\w-]*wfc-timeout|c-m\w\w-rate"
    r"|cram-hmac-alg|shared-secret|pri-[\w-]+|local-io-error)(?=[\s;]))[^\n;=]{0,300};"
)
BY_CONTENT = {
    "cib": r"""(?:<\?xml[^>]*>\s*)?<(?:cib[\s>]|configuration>\s*<crm_config
        |(?:(?:resources|constraints|crm_config)>\s*<)?
        (?:primitive|group|clone|master|rsc_[a-z]+|cluster_property_set)\s[^>]{0,999}\bid=
        |(?:rsc_defaults|op_defaults|fencing-topology)>|nodes>\s*<node\s[^>]{0,999}uname=)""",
    "guest": r"(?:<\?xml[^>]*>\s*)?<domain\s[^>]{0,999}type=",
    "status": r"""Cluster\ (?:name|Summary):|Stack:\ |Last\ updated:|Quorum\ information
        |Full\ [Ll]ist\ of|(?:\*\ )?\S+\s+\((?:ocf|stonith|systemd|lsb):\S+\):
        |<(?:crm_mon|pacemaker-result|transition_graph)\b|(?:\*\ )?(?:Online|OFFLINE):\ \[
        |Failed\ (?:\w+\ )?[Aa]ctions:|(?:RING|LINK)\ ID\ \d|version:\ \S+\ \(api:
        |Node\ List:|(?:\*\ )?Current\ DC:|(?:\*\ )?(?:Master/Slave|Clone)\ Set:\ |Daemon\ Status:
        |(?:\*\ )?Node\ \S+(?:\ \(\S+\))?:\ (?:UNCLEAN|OFFLINE)|WARNINGS:|WARNING:\ no\ stonith
        |(?:\*\ )?\S+_[a-z]+_\d+\ (?:on\ \S+\ '|\(node=)
        |\*\ \S+\ (?:\S+-interval\ )?\w+\ on\ \S+\ (?:returned\ '|could\ not\ be)
        |Votequorum\ information|Expected\ votes:\ |DRBD(?:ADM|_KERNEL)_(?:BUILDTAG|\w*VERSION\w*)=
        |(?:exists\ resource\ name:)?[\w.-]+\ (?:node-id:\d+\ )?role:(?:Primary|Secondary)
        |\d+:[\w./-]*\ +(?:cs:\w|\w+\ +(?:Primary|Secondary)/)""",
    "pcs": r"""Cluster\ (?:Name|Properties):|(?:Stonith\ Devices|Fencing\ Levels):
        |(?:Corosync|Pacemaker)\ Nodes:(?!\s*Online:)|(?:Resources|Operations)\ Defaults:
        |(?:Location|Order|Ordering|Colocation|Ticket)\ (?:Set\ )?Constraints:
        |(?:Resources:\s+)?(?:Resource:\ \S+\s+\(class=
            |(?:Group|Clone|Master|Bundle):\ \S+\s+(?:Meta\ Attr|Resource:|Group:
                |Description:|Clone:|Attributes:|Docker:|Podman:|Rkt:|Network:))
        |(?:Target|Node)(?:\ \(\w+\))?:\ \S+\s+Level\ \d|Meta\ Attrs:\ [^\s=]+\s
        |Node\ (?:Attributes|Utilization):\s+\S+:\ \S+=|Alerts:\s+Alert:
        |(?:Quorum:\s+)?(?:Options:\s+)?
            (?:Device:\s+(?:votes|Model|\w*timeout):|Options:\s+(?:wait_for|auto_tie|last_man))""",
    "corosync": r"(?i:totem|nodelist|quorum):?\s*\{|compatibility:\ (?:whitetank|none)",
    "drbd": r"""(?i:resource\s+[^\s{]+|common|global)\s*(?:\#.*\s*)?\{(?!(?:\s|\#.*)*+\w+\s*=)
        |include\s+"[^"\n]*(?:drbd\.d|\.res")""",
    "loose": rf"(?:(?:net|disk|handlers|options|startup)\s*\{{[^{{}}]{{0,999}}?)?{DRBD_OPTION}",
    "crm": r"""(?:(?:sudo\ +)?crm\ +(?:-\w+\ +)*)?(?:conf(?:igure)?\ +)?(?:
        (?i:primitive|rsc_template)\s+["'$\w][^\s=]*\s+[\w@\\"'$]
        |(?i:property|rsc_defaults|op_defaults)\s+(?:[\w$"-]+[=:]|\\)
        |(?:location|coll?ocation|order|rsc_ticket)\ +[\w.-]+\ +(?:[^\s]+\ +){0,6}?(?:\\\s+)?
            (?:(?:[+-]?(?i:inf|infinity|\d+)|Mandatory|Optional|Serialize):\s|rule\s)
        |(?:ms|clone|group)\ +[\w.-]+(?:\ +[\w.-]+)+[\s\\]+meta\s|fencing_topology\s
        |modgroup\ \S+\ (?:add|remove)\ |node\ +(?:\d+:\ +[\w.-]+\ *(?:$|\\|attr|util)|\$id=))
        |(?:sudo\ +)?crm\ +(?:-\w+\ +)*(?:configure|resource|node)\ +(?!show|status|list)\w""",
    "script": rf"(?:sudo\ +(?:-\w\ +)*)?(?:/\S*/)?(?:{PCS}|{CHANGING_TOOL})",
}
"""How a line begins that tells the kind of the lines from there on."""
BEGIN = re.compile(
    r"[ \t]*+(?:" + "|".join(f"(?P<{kind}>{start})" for kind, start in BY_CONTENT.items()) + ")",
    re.VERBOSE | re.MULTILINE,
)
PROMPT = re.compile(
    r"[ \t]*+(?:(?P<crm>crm\([^)\n]*\)(?P<level>\w*)#)|\[[^]\n]{1,80}\] ?[#$]"
    r"|[\w.@-]{1,80}: ?[~/][^\s#$]* ?[#$>]|[\w.-]{1,40}@[\w.-]{1,80}(?: \S{1,80} ?)?[#$%]|\$ "
    r"|\w{1,40} at [\w.-]{1,80}: ?[~/][^\s#$]* ?[#$]"
    r"|(?:[-*]|\d+[.)]) +(?=(?:sudo )?pcs )"
    r"|[\w.~-]{1,80} ?[#$%>] ?(?=(?:sudo )?(?:pcs|crm\w*|cibadmin|cat) )(?<! # )) ?(?:sudo )?"
)
DOTS = r"(?:\.{3,}|\u2026|\. \. \.)"
SNIP = r"(?i:snip+(?:ped)?|cut|omitted|skipped|truncated|trimmed|etc\.?|and so on|8<)"
OMISSION = re.compile(
    rf"[ \t]*+(?:(?:#|<!--) *[\[(]?{DOTS}[\])]? *(?:-->)?|[\[(<]? ?{DOTS}[^=;{{}}]*|\.\.?|etc\.*"
    rf"|[-\[(<*]++[^=;{{}}\"]{{0,60}}(?<![\w.]){SNIP}(?!\w)[^=;{{}}\"]{{0,60}}[-\])>*]"
    r"|[\[(<](?i:same|more|other|rest|similar|\d+ (?:more|other))\b [^=;{}]*[\])>])[ \t\\]*$"
)
"""A line that stands for lines that the writer has left out."""
EXPECTED = {
    "cib": r"(?!.*(?:verify|mon|status|report))(?:[\w.-]*[._-])?(?:cib|pacemaker)[\w.-]*\.xml|cib"
    r"|.*\.(?:cib|crm|pcs)|(?:cib|crm|pcs|pacemaker)(?:[._-]?(?:conf|show|commands)[\w-]*)?\.txt"
    r"|pcs[._-]config",
    "corosync": r"corosync\.conf(?:\.txt)?",
    "drbd": r".*\.res|drbd\.conf|global_common\.conf",
}
"""Names that promise a part of a cluster."""
FAILURE = re.compile(
    r"\s*.{0,80}(?:(?:connect(?:ion)?|sign ?on) to (?:the )?CIB|unable to get (?:the )?cib"
    r"|cluster is not currently running|(?:pcs|crm|cibadmin): (?:command )?not found"
    r"|error: failed to get domain)|\s*\{\s*\"(?:primitives|location|nvsets)\":",
    re.IGNORECASE,
)
"""What a file holds when the command that should have filled it has failed, or has printed JSON."""
WRAPPER = re.compile(r"^# DRBD's fence-peer handler: runs crm-fence-peer\.sh", re.MULTILINE)
"""A line of the script of `quorate fence-peer`, in each release."""
AUTOMATION = re.compile(
    r"^[ \t-]*+(?:(?:[\w.]+\.)?(?:ha_cluster|pacemaker|pcs|pcmk)_\w+:"
    rf"|(?:[\w.]+: ['\"]?)?(?:{PCS}|crm configure ))",
    re.MULTILINE,
)
"""A line with which Ansible configures Pacemaker."""
MANIFEST = re.compile(r"^[ \t]*\w+ +=> +\S.*,$", re.MULTILINE)


def by_name(name: str, table: dict[str, str]) -> str:
    """Return the first kind in `table` whose pattern matches the file `name`, or ""."""
    for kind, pattern in table.items():
        if re.search(f"(^|/)({pattern})$", name):
            return kind
    return ""
