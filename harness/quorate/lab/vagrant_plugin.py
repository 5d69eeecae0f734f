"""vagrant-libvirt from `vagrant plugin install`, which the lab's own VAGRANT_HOME would hide."""

import json
import os
from pathlib import Path

PLUGIN = "vagrant-libvirt"
PACKAGED = Path("/usr/share/rubygems-integration/all/specifications")


def users_plugin() -> object | None:
    """Return the plugin's entry in the user's `plugins.json`, or None."""
    return _plugin_in(_home())


def _plugin_in(home: Path) -> object | None:
    """Return the entry of vagrant-libvirt in the `plugins.json` of `home`, or None."""
    try:
        entry: object = json.loads((home / "plugins.json").read_text())["installed"][PLUGIN]
    except OSError, ValueError, LookupError, TypeError:
        return None
    return entry


def lend_plugin(home: Path) -> None:
    """Link the user's vagrant-libvirt into a lab's VAGRANT_HOME, unless Debian's is there.

    The user's other plugins stay out: some of them edit this machine's /etc/hosts.
    """
    packaged = all(any(PACKAGED.glob(f"{gem}-[0-9]*")) for gem in ("vagrant", PLUGIN))
    if not packaged and (entry := users_plugin()) is not None:
        plugins = {"version": "1", "installed": {PLUGIN: entry}}
        (home / "plugins.json").write_text(json.dumps(plugins))
        (home / "gems").symlink_to(_home() / "gems")


def _home() -> Path:
    """Return the Vagrant home that has the plugin. Under sudo, it may be that of the caller."""
    home = Path(os.environ.get("VAGRANT_HOME") or Path.home() / ".vagrant.d").absolute()
    if _plugin_in(home) is None and (user := os.environ.get("SUDO_USER")):
        return Path(os.path.expanduser(f"~{user}"), ".vagrant.d")  # noqa: PTH111  it raises no error
    return home
