"""The values of a cluster's files that may leave a node. All others are masked.

So no list of secrets has to be complete. Add a name here when Quorate begins to read its value.
"""

import re

PACEMAKER_NAMES = """no-quorum-policy stonith-action fencing-action placement-strategy dc-version
    cluster-infrastructure cluster-name last-lrm-refresh node-health-strategy fence-reaction
    fencing-reaction target-role role requires provides multiple-active on-fail interval-origin
    restart-type container-attribute-target remote-node remote-addr resource-stickiness priority
    default-resource-stickiness migration-threshold shutdown terminate"""
DEVICE_NAMES = """ip ipaddr ipport udpport port plug hostname hostlist login username userid action
    devices sbd_device target managed systems_uri suborg switch method privlvl cipher auth
    snmp_version snmp_sec_level cmd_prompt command_prompt multicast_address ip_family domain uuid
    delay power_wait"""
STORAGE_NAMES = """drbd_resource drbdconf adjust_master_score attr_name_prefix device directory
    fstype options run_fsck force_unmount force_clones vgname volgrpname lvname vg_access_mode
    activation_mode raiddev md_dev crypt_dev encrypted_dev pool portal iqn target_iqn path link
    nfs_shared_infodir clientspec fsid daemon remove_master_score_if_peer_primary
    ignore_missing_notifications unfence_if_all_uptodate"""
SERVICE_NAMES = """config xmfile hypervisor migration_transport migrate_options force_stop
    migration_network_suffix shutdown_timeout stop_timeout stop_escalate nic cidr_netmask ipv6addr
    lvs_support interface bond name host_list dampen multiplier attempts timeout failure_score
    repeat_count repeat_interval server configfile conffile extraconf config_dir named_config
    envfiles statusurl httpd bin binary binfile binpath bindir pgctl psql pgdata pgport pgdba
    datadir start_opts rep_mode node_list user group system_user pid pidfile identity_file key_file
    allow_stonith_disabled autoset_utilization_hv_memory monitor_scripts"""
NAMES = frozenset(
    f"{PACEMAKER_NAMES} {DEVICE_NAMES} {STORAGE_NAMES} {SERVICE_NAMES}".replace("_", "-").split()
)
"""The options and parameters that Quorate reads, and common ones whose change a gate must see."""
MADE_BY_PACEMAKER = ("pcmk-", "#", "master-", "fail-count-", "last-failure-")
AMOUNT = r"[+-]?(\d{1,6}(\.\d+)? ?(m?s(ec)?|min|hr|[hkmg%])?|inf(inity)?)|pt?(\d{1,4}[dhms]t?)+"
SWITCH = r"true|false|yes|no|on|off|[yn]|"
PATH = r"/(bin|boot|data|dev|etc|export|home|lib|media|mnt|opt|proc|run|s?bin|srv|sys|tmp|usr|var)"
SHAPES = re.compile(
    rf"{AMOUNT}|{SWITCH}|{PATH}(/[\w.:+@-]*)*|\d{{1,3}}(\.\d{{1,3}}){{3}}([:/]\d{{1,5}})?|lrm://"
)
NUMERIC_SECRET = re.compile(r"(^|-)(pin|code|kg|otp)($|-)")
HANDLER_WORDS = re.compile(
    r"/[\w.+/-]+|--[a-z-]+=?|-[a-zA-Z]|[;&|<>]+|echo|[bos]|reboot|halt|poweroff|root|exit"
)
"""The words that Quorate reads in a handler of DRBD, after its program."""


def is_harmless(name: str, value: str) -> bool:
    """Return whether a setting of the CIB is no secret: by its `name`, or by its `value`'s form."""
    name = name.lower().replace("_", "-")
    if name in NAMES or name.startswith(MADE_BY_PACEMAKER):
        return True
    return bool(SHAPES.fullmatch(value.lower())) and not NUMERIC_SECRET.search(name)


def compared_names(cib: str) -> set[str]:
    """Return the node attributes that the rules in `cib` read, and the names of utilizations."""
    amounts = "".join(re.findall(r"<utilization\b[^<>]*>((?:\s*<nvpair\b[^<>]*>)*)", cib))
    return {
        *re.findall(r"""attribute=["']([^"'<>]*)""", cib),
        *re.findall(r"""\sname=["']([^"'<>]*)""", amounts),
    }
