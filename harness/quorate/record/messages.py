"""The messages of Pacemaker 1.1 to 3.0, Corosync 2 and 3, DRBD 8 and 9, libvirt and the system.

This is the one table of the judge and of `quorate explain`. A row is a wording of a kind of
message, never a kind of broken cluster. It begins after the level and the name of the C function.

A comment in a row, `(?#word|word)`, has the words by which `explain` finds such a line in a large
log. A row needs one if an incident may have no other line. Each word costs a pass over the log.
"""

import re
from functools import cache

from quorate.record.message_kinds import Kind

Table = dict[Kind, tuple[str, ...]]
RESOURCE = r"(?P<resource>[\w.@-]+?)(?::\d+)?"
ACTION = r"(?P<action>start|stop|monitor|probe|promote|demote|migrate_to|migrate_from)"
DRBD = (
    r"(?:(?:block|d-con|drbd) |(?=drbd\d))(?P<resource>[\w.-]+)(?:/\d+)?(?: drbd\d+)?"
    r"(?: (?P<target>[\w.-]+))?: "
)
"""How DRBD names a resource or a device, and from 9.0 the peer."""
FIELDS = {
    "{node}": r"(?P<node>[\w.-]+)",
    "{resource}": RESOURCE,
    "{action}": ACTION,
    "{key}": rf"(?!\S*_notify_){RESOURCE}_{ACTION}_(?P<interval>\d+)",
    "{fence}": r"'?(?P<action>reboot|off|poweroff)'?",
    "{detail}": r"(?P<detail>.+)",
    "{role}": r"(?:(?:Promoted|Unpromoted|Master|Slave|Started|Stopped) (?:-> )?)*",
    "{good}": r"(?:\d+ \()?(?i:ok|promoted|master)(?! \(failed)\b",
    "{absent}": r"(?:\d+ \()?(?i:not running|not installed|invalid param)",
    "{daemon}": r"(?P<resource>pacemaker-\w+|crmd|cib|lrmd|attrd|pengine|stonith-ng|stonithd)",
    "{drbd}": DRBD,
    "{libvirt}": r"(?:libvirtd|virtqemud|Virtualization (?:qemu )?daemon)",
}
RESULT = r"Result of (?#Result of ){action} operation for {resource} on {node}: "
FENCING = (
    r"Operation (?#peration '|ration reb|ration off){fence} (?:of|targeting) {node} (?:by|on) "
)
OPERATION_MESSAGES: Table = {
    Kind.BEGUN: (
        r"Initiating (?:\w+ operation|action \d+: \w+) {key} (?:locally )?on {node}",
        r"Asking \S+ to execute {key} on {node}",
        r"Requesting (?P<detail>local) execution of {action} operation for {resource} on {node}",
        r"executing - rsc:{resource} action:{action}",
        r"Performing key=\S+ op={key}",
    ),
    Kind.SUCCEEDED: (
        RESULT + "{good}",
        r"Operation {key}: {good}",
        r"LRM operation {key} \(call.*?\) {good}",
    ),
    Kind.ABSENT: (
        r"Result of probe operation for {resource} on {node}: {absent}",
        r"(?:LRM o|O)peration {resource}_monitor_0(?::| \(call.*?\)) {absent}",
    ),
    Kind.FAILED: (
        RESULT + "(?!Cancelled){detail}",
        r"Operation {key}: (?!Cancelled)(?P<detail>.+?)(?: \(node=.*)?$",
        r"LRM operation {key} \(.*?\) (?!Cancelled){detail}",
        (
            r"Transition \d+ action \d+ \((?!\S+_monitor_0 ){key} on {node}\): "
            r"expected '.*' but got '{detail}'(?#but got ')"
        ),
        r"Action \d+ \((?!\S+_monitor_0\)){key}\) on {node} failed",
        r"{key}(?::\d+ -|\[\d+\]) (?P<detail>timed out after \w+)(?#timed out after)",
        r"{key} process \(PID \d+\) (?P<detail>timed out)",
        r"{resource} (?P<action>start|stop|promote|demote) \(call .*\) exited with status [1-9]",
        r"Updating failcount for {resource} on {node} after failed {action}",
    ),
    Kind.FAILED_EARLIER: (
        (
            r"Unexpected result \({detail}\) was recorded for {action} of {resource} on {node}"
            r"(?#Unexpected result)"
        ),
        (
            r"Processing failed (?:op )?{action} (?:of|for) {resource} on {node}: {detail}"
            r"(?#Processing failed)"
        ),
        r"Processing failed op {key} on {node}: {detail}",
        r"Setting fail-count-(?#Setting fail-count){resource}#{action}_\d+\[{node}\].* -> [1-9I]",
    ),
    Kind.BARRED: (
        r"{resource} cannot run on {node} due to reaching migration threshold",
        r"Forcing {resource} away from {node} after(?#orcing )",
        r"Preventing {resource} from re-?starting (?:on {node}|(?P<detail>anywhere))",
    ),
    Kind.PLANNED: (
        (
            r"(?:Actions: |\* )?(?P<action>Start|Stop|Move|Migrate|Recover|Restart|Promote|Demote)"
            r" +{resource}\s*\( *{role}{node}(?: -> {role}(?P<target>[\w.-]+))?(?: \w+)? *"
            r"(?:\)|(?=- blocked)) *{detail}?(?#Actions: | * )"
        ),
    ),
    Kind.TRANSITION: (r"Calculated [Tt]ransition \d+(?:.*/(?P<detail>pe-\w+-\d+))?",),
    Kind.COMPLETE: (r"Transition \d+ \(Complete=",),
    Kind.IDLE: (r"State transition \w+ -> S_IDLE",),
    Kind.DISABLED: (
        r"\+.*target-role.*(?i:stopped|slave|unpromoted)",
        r"-- /cib/configuration/resources/|Detected active (?:orphan|removed)",
    ),
    Kind.ACTIVE_TWICE: (r"(?:\S+ r|R)esource {resource} (?:\S+ )?(?:is|might be) active on \d+ n",),
}
FENCING_MESSAGES: Table = {
    Kind.UNCLEAN: (
        (
            r"(?:\w+ n|N)ode {node} (?:will be fenced|is unclean)(?: \(.*\))?(?::| because)? "
            r"{detail}(?#be fenced|is unclean)"
        ),
        r"(?:Actions: |\* )Fence \(\w+\) {node} '{detail}'",
        r"Scheduling [Nn]ode {node} for (?:STONITH|fencing)",
    ),
    Kind.FENCE_ASKED: (
        r"Client (?P<detail>[\w-]+)\S* wants to fence \({fence}\) '?{node}",
        r"Requesting fencing \({fence}\) (?:of|targeting) node {node}",
        r"Executing {fence} fencing operation \(\d+\) on {node}",
    ),
    Kind.FENCE_RELAYED: (
        r"Requesting peer fencing \({fence}\) (?:targeting|of) {node}",
        r"Initiating remote operation {fence} for {node}",
    ),
    Kind.FENCE_DELAYED: (
        r"Delaying {fence} action targeting {node} (?:using|on) {resource} for (?P<detail>\w+)",
        r"Waiting (?P<detail>\w+) for {node} to self-fence",
    ),
    Kind.FENCED: (
        FENCING + r"\S+ (?:.*?for (?P<detail>[^\s@]+?)(?:\.\d+)?@)?.*: OK",
        (
            r"Peer {node} was terminated \({fence}\) by .* (?:behalf of (?P<detail>[\w-]+)|for )"
            r"(?#terminated )"
        ),
    ),
    Kind.NOT_FENCED: (  # after a late answer, the fencing may have succeeded
        FENCING + r"(?:(?!: ).)*: (?!OK|Result arrived too late){detail}",
        r"Peer {node} was not terminated \({fence}\) .*?: (?P<detail>.+?)(?: \(ref=.*)?$",
    ),
    Kind.FENCING_GIVEN_UP: (
        r"Too many failures \((?P<detail>\d+)\) to fence {node}, giving up",
        r"Too many failures to fence {node} \((?P<detail>\d+)\), giving up",
    ),
    Kind.DEVICE_SUCCEEDED: (
        (
            r"Operation {fence} .*(?:targeting|for host) '?{node}'? (?:using|with device) "
            r"'?{resource}'? returned:? 0"
        ),
    ),
    Kind.DEVICE_FAILED: (
        (
            r"Operation {fence} .*(?:targeting|for host) '?{node}'? (?:using|with device) "
            r"'?{resource}'? (?!returned:? 0)(?P<detail>(?:returned|could not).*)"
        ),
    ),
    Kind.SURVIVED: (r"We were alleged?ly just fenced",),
    Kind.NO_DEVICE: (r"Resource start-up disabled since no",),
}
MEMBERSHIP_MESSAGES: Table = {
    Kind.STARTING: (r"(?:\[MAIN *\] )?Corosync Cluster Engine \S+ (?:starting up|started)",),
    Kind.MEMBERS: (r"\[QUORUM\] Members\[(?P<count>\d+)\](?::(?P<ids>(?: \d+)*))?",),
    Kind.DROPPED: (
        (
            r"\[TOTEM *\] Failed to receive the leave message. failed: (?P<detail>\d+)"
            r"(?#leave message)"
        ),
    ),
    Kind.MERGED: (r"\[TOTEM *\] A new membership .* joined: ",),
    Kind.LOST: (
        r"(?:.{0,40}: )?Node {node}(?:\[\d+\] -)? state is now lost(?#is now lost)",
        r"Our (?:peer on the DC|DC node) \({node}\) (?:is dead|left the cluster)",
    ),
    Kind.UNEXPECTED: (
        r"(?:Stonith|Fencing)/shutdown of (?#/shutdown)(?:node )?{node} (?:was not exp|not mat)",
    ),
    Kind.JOINED: (r"(?:.{0,40}: )?Node {node}(?:\[\d+\] -)? state is now member",),
    Kind.ACCEPTED: (r"State transition S_PENDING -> ",),
    Kind.SHUTDOWN: (
        r"(?:Scheduling shutdown of node|Creating shutdown request for) {node}",
        r"Scheduling Node {node} for shutdown",
        r"(?:do_shutdown of peer )?{node} is (?:complete|shutting down)$",
        r"Setting shutdown\[{node}\].* -> [1-9]",
        r"Shutting down cluster resource manager|Requesting shutdown, upper limit",
    ),
    Kind.ATTRIBUTE: (
        r"Setting (?!last-failure){resource}\[{node}\][^:]*: (?P<former>.*) -> (?P<detail>\S+)",
    ),
    Kind.NO_QUORUM: (
        (
            r"(?:Membership \d+: q|Q)uorum lost|\[QUORUM\] This node is within the non-primary"
            r"(?#uorum lost)"
        ),
        (
            r"(?P<detail>Fencing and resource management disabled due to lack of quorum)"
            r"(?#lack of quorum)"
        ),
        r"(?P<detail>We do not have quorum)",
    ),
    Kind.QUORUM: (
        r"(?:Membership \d+: q|Q)uorum acquired|\[QUORUM\] This node is within the primary",
    ),
    Kind.QUORUM_IGNORED: (r"On loss of (?:CCM Q|q)uorum: Ignore",),
    Kind.WAITING: (r"\[VOTEQ *\] Waiting for all cluster members(?#all cluster members)",),
    Kind.LINK_DOWN: (
        r"\[KNET *\] \w+: host: (?P<target>\d+) link: (?P<detail>\d+) is down(?#is down)",
        r"\[TOTEM *\] Marking (?:seqid \d+ )?ringid (?P<detail>\d+) interface \S+ FAULTY(?#FAULTY)",
    ),
    Kind.LINK_UP: (  # knet logs two lines; the first one was seen missing
        r"\[KNET *\] \w+: host: (?P<target>\d+) link: (?P<detail>\d+) is up",
        r"\[KNET *\] link: Resetting MTU for link (?P<detail>\d+) because host (?P<target>\d+) j",
        r"\[TOTEM *\] Automatically recovered ring (?P<detail>\d+)",
    ),
    Kind.TOKEN_LOST: (r"\[TOTEM *\] A processor failed(?#processor failed)",),
    Kind.PAUSED: (
        r"(?:\[MAIN *\] Corosync )?main process was not scheduled .*?for (?P<detail>\d[\d.]*) ms",
        r"\[TOTEM *\] Process pause detected for (?P<detail>\d+) ms",
    ),
    Kind.STOPPED: (r"\[MAIN *\] Node was shut down by a signal",),
    Kind.LEFT: (r"\[CFG *\] Node \d+ was shut down by sysadmin",),
    Kind.DIED: (
        (
            r"(?:Subdaemon |Child process |The )?{daemon}(?:\[\d+\]| process \(\d+\)| \(\d+\))? "
            r"(?:terminated with signal|exited(?: with status|:| \(pid=\d+, rc=) ?(?!0|OK)\w"
            r"|is unresponsive.*killed)"
        ),
        r"Managed process \d+ \({daemon}\) dumped core",
        (
            r"\[MAIN *\] (?P<resource>Corosync) Cluster Engine exiting with status -?[1-9]"
            r"(?#exiting with)"
        ),
    ),
    Kind.CRASHED: (r".{0,40}Rebooting system",),
}
SYSTEM_MESSAGES: Table = {
    Kind.BOOTED: (
        r"(?P<detail>Linux) version \d(?#Linux version)|Reached target .*System Initialization",
    ),
    Kind.REPAIRED: (
        r"(?:EXT[34]-fs|XFS) \((?!drbd)\S+\): (?:recovery complete|Starting recovery)",
        r"\S+: recovering journal|File /var/\S+/system\.journal corrupted or uncleanly",
    ),
    Kind.HALTED: (
        r"Stopped target .*Multi-User|Reached target .*(?:System Shutdown|Reboot|Power.Off)",
        r"System is (?:rebooting|powering)|Shutting down\.|Journal stopped|.*exiting on signal 15",
        r"Stopp(?:ing|ed) .*(?:Corosync Cluster|Pacemaker High|System Logging)",
    ),
    Kind.DIED: (
        r"(?P<resource>corosync|pacemaker|sbd)\.service: [Mm]ain process exited(?#ain process )",
    ),
    Kind.CRASHED: (
        r"Kernel panic(?#Kernel panic)",
        r"(?i:sysrq ?: (?:sysrq : )?(?:trigger a crash|resetting))|softdog: Initiat",
    ),
    Kind.KILLED: (
        r"(?:.*ut of memory.*: )?Kill(?:ed)? process \d+,? (?:UID \d+, )?\({resource}\)",
        r"(?:traps: )?{resource}\[\d+\]:? (?P<detail>segfault|general protection|trap )(?#segf)",
    ),
    Kind.READ_ONLY: (
        r"EXT[234]-fs \({resource}\): Remounting filesystem read-only(?#m read-only)",
        (
            r"XFS \({resource}\): .*(?:Shutting down filesystem|Filesystem has been shut down)"
            r"(?#XFS ()"
        ),
        r"BTRFS \w+ \(device {resource}[ :)].*forced readonly(?#d readonly)",
    ),
    Kind.REPLICA: (
        (
            r"{drbd}(?P<detail>[\w-]+\( \S+ -> .*)"
            r"(?# -> Failed|conn( |quorum( |disk( )"
        ),
    ),
    Kind.SPLIT_BRAIN: (r"{drbd}Split-Brain detected(?!, manually)(?#Split-Brain)",),
    Kind.UNEQUAL: (r"{drbd}(?:Online verify found [1-9]|Out of sync: start)(?#ut of sync)",),
    Kind.HANDLED: (r"{drbd}helper command: \S+ fence-peer.* exit code (?P<detail>\d+)",),
    Kind.HANDLER: (r"{drbd}helper command: \S+ fence-peer",),
    Kind.VM_PAUSED: (r"(?:kvm|KVM)(?: internal error|: entry failed)",),
    Kind.CARD_GONE: (r"(?:device )?vnet\d+\b.* left promiscuous mode",),
    Kind.LIBVIRT_STOPPED: (r"Stopped {libvirt}",),
    Kind.LIBVIRT_STARTED: (r"Start\w+ {libvirt}",),
}
HELPER_MESSAGES: Table = {
    Kind.DUMPING: (r"(?:\[debug\]: )?received valid message from",),
    Kind.CONSTRAINED: (r".*(?:[Pp]laced|already has) (?:the )?constraint '(?P<detail>[^']+)",),
    Kind.UNCONSTRAINED: (r".*Removed constraint '(?P<detail>[^']+)",),
}
VM_MESSAGES: Table = {
    Kind.VM_DIED: (
        r"shutting down, reason=(?P<detail>crashed)(?#=crashed)",
        r".*(?:End of file from (?:qemu )?monitor|(?i:qemu) unexpectedly closed the monitor)",
        r"Unable to read from monitor: Connection reset(?#monitor: |qemu monitor)",
        r".*terminating on signal \d+ from pid \d+ \((?!.*(?:libvirtd|virtqemud|unknown))",
    ),
    Kind.VM_PAUSED: (
        (
            r"KVM(?: internal error|: entry failed)|.*block I/O error in device"
            r"(?#error in device|internal error)"
        ),
        r"Virtual domain {resource} (?:is )?currently (?:is )?paused(?#paused)",
    ),
}
STACK = (
    *("pacemaker", "corosync", "sbd"),
    *("crmd", "pengine", "stonith", "lrmd", "attrd", "cib"),  # before Pacemaker 2.0
)
VIRTUALIZATION = ("libvirt", "virtqemud", "qemu")
TABLES = {
    STACK: OPERATION_MESSAGES | FENCING_MESSAGES | MEMBERSHIP_MESSAGES,
    ("kernel", "systemd", "rsyslogd"): SYSTEM_MESSAGES,
    ("fence_kdump", "crm-fence-peer", "crm-unfence-peer"): HELPER_MESSAGES,
    (*VIRTUALIZATION, "VirtualDomain"): VM_MESSAGES,
}
"""By the beginning of a program's name. The first row that matches counts."""


def signs() -> list[bytes]:
    """Return the words by which `explain` finds lines in a large log: the rows' `(?#word)`s."""
    patterns: list[str] = []
    for table in TABLES.values():
        for wordings in table.values():
            patterns += wordings
    comments = re.findall(r"\(\?#([^)]+)\)", "".join(patterns))
    return [*dict.fromkeys("|".join(comments).encode().split(b"|"))]


@cache
def rows(programs: tuple[str, ...]) -> list[tuple[Kind, re.Pattern[str]]]:
    """Return each kind and compiled pattern in the table for `programs`, a key of `TABLES`."""
    return [
        (kind, re.compile(re.sub(r"\{[a-z]+\}", lambda field: FIELDS[field[0]], pattern)))
        for kind, patterns in TABLES[programs].items()
        for pattern in patterns
    ]
