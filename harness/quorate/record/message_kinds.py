"""What a message of the stack can state, in the same words for all of its releases."""

from enum import Enum, auto


class Kind(Enum):
    """What a message says about its node."""

    # Operations, and the scheduler
    BEGUN = auto()
    SUCCEEDED = auto()
    ABSENT = auto()
    """A probe has not found the resource."""
    FAILED = auto()
    FAILED_EARLIER = auto()
    """The scheduler repeats a failure until it is cleaned up."""
    BARRED = auto()
    PLANNED = auto()
    TRANSITION = auto()
    COMPLETE = auto()
    IDLE = auto()
    ATTRIBUTE = auto()
    DISABLED = auto()
    """The administrator has deleted a resource, or set a target-role that stops or demotes it."""
    ACTIVE_TWICE = auto()

    # Fencing
    UNCLEAN = auto()
    FENCE_ASKED = auto()
    FENCE_RELAYED = auto()
    """The fencer has passed a request on to its peers."""
    FENCE_DELAYED = auto()
    FENCED = auto()
    NOT_FENCED = auto()
    FENCING_GIVEN_UP = auto()
    DEVICE_SUCCEEDED = auto()
    DEVICE_FAILED = auto()
    NO_DEVICE = auto()
    SURVIVED = auto()
    DUMPING = auto()
    """fence_kdump has heard from a crash kernel."""

    # Membership
    STARTING = auto()
    """The first line of Corosync."""
    MEMBERS = auto()
    DROPPED = auto()
    """Corosync has lost a node, of which it knows only the id."""
    MERGED = auto()
    LEFT = auto()
    """A member has left Corosync in order. Only its id is known."""
    LOST = auto()
    OUT_OF_SIGHT = auto()
    """A loss as a node saw it that was itself cut off. No message says so."""
    UNEXPECTED = auto()
    """The controller of a node has gone without a shutdown."""
    JOINED = auto()
    ACCEPTED = auto()
    """The controller is the DC, or the DC has accepted it."""
    SHUTDOWN = auto()
    NO_QUORUM = auto()
    QUORUM = auto()
    QUORUM_IGNORED = auto()
    WAITING = auto()
    """Corosync waits for all members."""
    LINK_DOWN = auto()
    LINK_UP = auto()
    TOKEN_LOST = auto()
    PAUSED = auto()

    # Daemons, and the system
    STOPPED = auto()
    """Corosync was told to end."""
    DIED = auto()
    BOOTED = auto()
    REPAIRED = auto()
    """A file system or a journal had not been closed."""
    HALTED = auto()
    """The system goes down in order."""
    CRASHED = auto()
    KILLED = auto()
    READ_ONLY = auto()
    """The kernel has stopped all writes to a file system after an error."""
    ERROR = auto()
    """An error of the stack that no row knows."""

    # DRBD, and VMs
    REPLICA = auto()
    """A state of DRBD has changed."""
    SPLIT_BRAIN = auto()
    UNEQUAL = auto()
    """A verification has found blocks that differ."""
    HANDLER = auto()
    """DRBD has called its fence-peer handler."""
    HANDLED = auto()
    CONSTRAINED = auto()
    UNCONSTRAINED = auto()
    VM_DIED = auto()
    VM_PAUSED = auto()
    CARD_GONE = auto()
    """The network card of some VM has left its bridge. A killed QEMU may leave no other line."""
    LIBVIRT_STOPPED = auto()
    LIBVIRT_STARTED = auto()

    # What only a test knows
    FAULT = auto()
    """A test has injected a fault for which the node may be fenced."""
    OFF = auto()
    """A test has seen it lose power."""
