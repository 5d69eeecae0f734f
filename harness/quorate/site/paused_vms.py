"""The script with which VirtualDomain's monitor resumes a VM that somebody has paused."""

PATH = "/usr/local/sbin/resume-paused-vm"
SCRIPT = """\
#!/bin/sh
# For monitor_scripts of VirtualDomain: resumes a VM that somebody has paused.
# It leaves a VM alone that libvirt has paused for a migration, a snapshot or a failed disk.
# A probe resumes nothing, because the VM may also run on another node.
[ "${OCF_RESKEY_CRM_meta_interval:-0}" -gt 0 ] || exit 0
export LC_ALL=C LIBVIRT_DEFAULT_URI="${OCF_RESKEY_hypervisor:-qemu:///system}"
name=$(sed -n 's|.*<name>\\(.*\\)</name>.*|\\1|p' "$OCF_RESKEY_config" | head -n 1)
[ "$(virsh domstate --reason "$name")" = "paused (user)" ] || exit 0
logger -t resume-paused-vm "$name is paused, and is resumed"
virsh resume "$name"
"""
"""It reports no failure, because the agent's stop would wait its whole timeout for a paused VM."""
