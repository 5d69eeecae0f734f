"""The error lines that a healthy cluster logs in any test, each with its reason."""

from quorate.judge.invariants.alarms import AFTER_FAILED_REQUEST, FAILED_REQUEST
from quorate.record.expected_lines import Expected, Period
from quorate.storage.catalogue import STORAGES

_EARLY = (
    "the controller of Pacemaker publishes its feature set when it has joined, and does not "
    "wait for the attribute manager, which was 0.04 s late; pacemakerd reports one that crashes"
)
EXPECTED = (
    *(line for storage in STORAGES.values() for line in storage.expected),
    Expected(
        r"^corosync: +\[TOTEM \] A processor failed, forming new configuration",
        "Corosync 3.1 logs this when it forms a membership without a node that lost the token",
        (Period.IN_PLACE, Period.AFTER_CHANGE),
    ),
    Expected(
        r"^corosync: +\[TOTEM \] Failed to receive the leave message\. failed:[ \d]+$",
        "Corosync 3.1 lists the members that are gone and sent no leave message",
        (Period.IN_PLACE, Period.AFTER_CHANGE),
    ),
    Expected(
        r"^corosync-qdevice: (Server didn't send echo|Connect timeout|Can't connect to qnetd)",
        "corosync-qdevice reports each attempt to reach a quorum device that does not answer",
        (Period.IN_FAULT, Period.AT_BOOT),
    ),
    Expected(
        r"^kernel: dlm: (closing connection to node \d|io handling for node: \d+ stopped|Using TCP "
        r"|got connection from \d|connecting to \d|version \w+ for node \d+ detected)",
        "DLM logs each change of its connections as an error",
        (Period.IN_FAULT, Period.AFTER_CHANGE, Period.AT_BOOT),
    ),
    Expected(
        r"^dlm_controld: \d+ (fence (request \d+ pid|result .* result 0|status \d+ receive 0) "
        r"|\S+ wait for fencing$)",
        "DLM logs each step of a fencing as an error, also of one that succeeds",
        (Period.IN_FAULT, Period.AFTER_CHANGE),
    ),
    Expected(
        r"^pidof: can't read from \d+/stat$",
        "pidof reads all processes, and one of them has ended meanwhile",
    ),
    Expected(
        r"^pacemaker-fenced: +error: pcmk_delay_base: empty value in mapping$",
        "the fencer of Pacemaker 3.0 logs this for a delay that names no node, and applies it",
    ),
    Expected(
        r"^kernel: (?:kvm: )?kvm \[\d+\]: (vcpu\d+, guest rIP: \w+ )?"
        r"(?i:(unhandled|ignored|disabled perfctr) (wr|rd)msr)\b",
        "a guest's kernel probes registers of the CPU when it starts, and KVM lacks some of them",
        (Period.AT_GUEST_START,),
    ),
    Expected(
        r"^VirtualDomain\(\S+\): ERROR: Virtual domain \S+ has unknown status "
        r"\"error: domain not found: ",
        "virsh looks for a domain, then asks for its state; if the domain ends in between, "
        "VirtualDomain does not know the answer, and destroys what has already stopped",
        (Period.AT_GUEST_STOP,),
    ),
    Expected(
        r"^systemd: libvirtd\.service: Failed with result 'exit-code'\.$",
        "libvirt's daemon was told to stop, and exited with 1 because its threads took over 30 s",
        (Period.IN_PLACE,),
        beside=r"^libvirtd: Make forcefull daemon shutdown$",
    ),
    Expected(
        r"^libvirtd: Unable to find 'dnsmasq' binary in \$PATH: No such file or directory$",
        "libvirt 9 looks for dnsmasq at each start; the guests use a bridge of the node, and no "
        "libvirt network needs it",
        (Period.IN_FAULT, Period.AT_BOOT),
    ),
    Expected(
        r"^pacemaker-controld: +error: Could not connect to attrd: Connection refused$",
        _EARLY,
        (Period.AT_BOOT, Period.AT_PACEMAKER_START),
    ),
    Expected(
        r"^pacemaker-controld: +error: Could not update attribute #feature-set=\S+ "
        r"for cluster node \S+: Connection refused$",
        _EARLY,
        (Period.AT_BOOT, Period.AT_PACEMAKER_START),
    ),
    Expected(
        r"^pacemaker-\w+: +error: Error in connection setup \(/dev/shm/qb-\S+\): Broken pipe ",
        "pacemakerd 3.0 checks its daemons, and gives up the connection to one that is busy; it "
        "reports a daemon that stays unresponsive",
    ),
    Expected(
        r"^pacemaker-fenced: +error: (No (create|modify|move) match for /cib/status/"
        r"|Moved (node_state|lrm\w*)\.\S+ to position )",
        "the fencer of a node that joins may get a change of a status that it does not have yet; "
        "it drops its copy of the CIB, and asks for a new one",
        (Period.AFTER_CHANGE,),
        beside=r"^pacemaker-fenced: .*Patch aborted: Application of update diff failed",
    ),
    Expected(
        r"^pacemakerd: +error: Could not get executable for PID \d+: No such file or directory$",
        "pacemakerd 3.0 goes on checking its daemons while it stops them",
        (Period.IN_FAULT,),
        beside=r"^pacemakerd: +notice: Stopping subdaemon ",
    ),
    Expected(
        r"^kernel: (\s*(Not tainted|Tainted:) |\"echo 0 > \S*hung_task)",
        "the kernel adds these lines to its report of a hung task",
        beside=r"^kernel: INFO: task .* blocked for more than",
    ),
    Expected(
        r"^sbd: .*\bRebooting system: (reboot|off)$",
        "SBD logs this as an emergency when it fences its node; I6 judges the reset itself",
        (Period.BEFORE_RESET,),
    ),
    Expected(
        rf"^kernel: (?!.*{FAILED_REQUEST}).*({AFTER_FAILED_REQUEST})",
        "a file system adds this to an I/O error, which is judged by itself",
        beside=rf"^kernel: .*{FAILED_REQUEST}",
    ),
    Expected(
        r"^sshd(-session)?: (error: kex_exchange_identification|fatal: Timeout before auth)",
        "sshd logs this when the harness gave up a connection to a node that did not answer",
    ),
)
"""Expected in every test. A test declares its own expected errors by `cluster.expects`."""
