"""Clusters with mistakes, drawn from a seed, and Pacemaker's own scheduler to run them."""

import hashlib
import random
import subprocess

from lxml import etree
from lxml.builder import E
from quorate.site import tools

HEAD = {"validate-with": "pacemaker-3.7", "crm_feature_set": "3.10.0", "have-quorum": "1"}
HEAD |= dict.fromkeys(("admin_epoch", "epoch", "num_updates"), "1")
ONLINE = {"in_ccm": "true", "crmd": "online", "join": "member", "expected": "member"}
MOST_TRANSITIONS = 8


def settle(file):
    """Let crm_simulate carry out each transition in the CIB `file`, and return its actions."""
    actions = []
    words = [tools.find("crm_simulate"), "-x", file, "--simulate", "--output-as=xml"]
    for _ in range(MOST_TRANSITIONS):
        saved = file.with_name("settled.xml")
        report = subprocess.run([*words, "--save-output", saved], capture_output=True, check=True)
        cib = etree.parse(file).getroot()
        cib.replace(cib.find("status"), etree.parse(saved).find("status"))
        note_reloadable(cib)
        file.write_bytes(etree.tostring(cib))
        saved.unlink()
        planned = etree.fromstring(report.stdout).findall("actions/rsc_action")
        if not planned:
            return actions
        actions += [dict(action.attrib) for action in planned]
    raise AssertionError(f"Pacemaker does not come to rest: {actions}")


def note_reloadable(cib):
    """Record that DRBD's agent reloads all but `drbd_resource`, as Pacemaker's controller does."""
    for result in cib.iterfind("status//lrm_resource[@type='drbd']/lrm_rsc_op[@interval='0']"):
        primitive = cib.find(f".//primitive[@id='{result.getparent().get('id')}']")
        name = primitive.find(".//nvpair[@name='drbd_resource']").get("value")
        digest = hashlib.md5(f' <parameters drbd_resource="{name}"/>\n'.encode()).hexdigest()
        result.attrib.update({"op-force-restart": " drbd_resource ", "op-restart-digest": digest})


class Cluster:
    """A sound cluster of two or three nodes with up to three VMs. Its methods are mistakes."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.nodes = ["oak", "elm", "ash"][: self.random.choice([2, 2, 3])]
        self.guests = ["shop", "mail", "wiki"][: self.random.randint(1, 3)]
        sections = ("crm_config", "nodes", "resources", "constraints", "rsc_defaults")
        self.root = E.cib(HEAD, E.configuration(*map(E, sections)), E.status())
        self.option("dc-version", "2.1.5")
        self.option("stonith-max-attempts", "INFINITY")
        stickiness = self.random.choice(["0", "200"])
        self.set(self.find("rsc_defaults"), "meta_attributes", "resource-stickiness", stickiness)
        for node in self.nodes:
            self._add_node(node)
        for guest in self.guests:
            self._add_guest(guest)
        self.set(self.by_id("fence-oak"), "instance_attributes", "pcmk_delay_base", "15")

    def write(self, file):
        """Boot the cluster with some mistakes, make others while it runs, and return all."""
        mistakes = self.random.choices(MISTAKES, k=self.random.randint(1, 4))
        at_boot = self.random.randint(0, len(mistakes))
        for some in (mistakes[:at_boot], mistakes[at_boot:]):
            for mistake in some:
                mistake(self, self.random.choice(self.guests), self.random.choice(self.nodes[:2]))
            file.write_bytes(etree.tostring(self.root))
            settle(file)
            self.root = etree.parse(file).getroot()
        file.write_bytes(etree.tostring(self.root, pretty_print=True))
        return [mistake.__name__ for mistake in mistakes]

    def find(self, tag):
        return self.root.find(f"configuration/{tag}")

    def by_id(self, name):
        return self.root.find(f"configuration//*[@id='{name}']")

    def remove(self, name):
        if (element := self.by_id(name)) is not None:
            element.getparent().remove(element)

    def set(self, owner, tag, name, value):
        set_id = f"of-{owner.get('id', owner.tag)}-{tag}"
        if owner.find(tag) is None:
            owner.append(E(tag, id=set_id))
        self.remove(f"{set_id}-{name}")
        owner.find(tag).append(E.nvpair(id=f"{set_id}-{name}", name=name, value=value))

    def option(self, name, value):
        self.set(self.find("crm_config"), "cluster_property_set", name, value)

    def constrain(self, tag, name, values):
        self.remove(name)
        self.find("constraints").append(E(tag, {"id": name} | values))

    def locate(self, name, resource, node, score):
        self.constrain("rsc_location", name, {"rsc": resource, "node": node, "score": score})

    def _primitive(self, name, agent, parameters, monitors=({"interval": "30s"},)):
        primitive = E.primitive({"id": name} | agent, operations := E.operations())
        for number, monitor in enumerate(monitors):
            operations.append(
                E.op(monitor, id=f"{name}-watch-{number}", name="monitor", timeout="60s")
            )
        for action in ("start", "stop", "promote")[: 1 + len(monitors)]:
            operations.append(
                E.op(id=f"{name}-{action}", name=action, interval="0", timeout="240s")
            )
        for parameter, value in parameters.items():
            self.set(primitive, "instance_attributes", parameter, value)
        return primitive

    def _add_node(self, node):
        number = str(self.nodes.index(node) + 1)
        self.find("nodes").append(E.node(id=number, uname=node))
        scores = E.instance_attributes(id=f"status-{number}")
        for guest in self.guests if node in self.nodes[:2] else ():
            name = f"master-{guest}-disk"
            scores.append(E.nvpair(id=f"status-{number}-{name}", name=name, value="10000"))
        attributes = E.transient_attributes(scores, id=number)
        self.root.find("status").append(E.node_state(ONLINE, attributes, id=number, uname=node))
        agent = {"class": "stonith", "type": "fence_apc"}
        parameters = {"ip": f"192.0.2.{number}", "plug": number, "pcmk_host_list": node}
        self.find("resources").append(self._primitive(f"fence-{node}", agent, parameters))
        self.locate(f"fence-{node}-elsewhere", f"fence-{node}", node, "-INFINITY")

    def _add_guest(self, guest):
        agent = {"class": "ocf", "provider": "heartbeat", "type": "VirtualDomain"}
        primitive = self._primitive(guest, agent, {"config": f"/etc/guests/{guest}.xml"})
        self.find("resources").append(primitive)
        if self.random.random() < 0.6:
            self.locate(f"{guest}-home", guest, self.random.choice(self.nodes[:2]), "100")
        if self.random.random() < 0.5:
            self.add_replica(guest)
        elif self.random.random() < 0.5:
            self.set(primitive, "meta_attributes", "allow-migrate", "true")

    def add_replica(self, guest):
        agent = {"class": "ocf", "provider": "linbit", "type": "drbd"}
        monitors = [
            {"interval": "29s", "role": "Promoted"},
            {"interval": "31s", "role": "Unpromoted"},
        ]
        replica = self._primitive(f"{guest}-disk", agent, {"drbd_resource": guest}, monitors)
        clone = E.clone(replica, id=(disks := f"{guest}-disks"))
        self.find("resources").append(clone)
        for name, value in {"promotable": "true", "notify": "true", "clone-max": "2"}.items():
            self.set(clone, "meta_attributes", name, value)
        for node in self.nodes[2:]:
            self.locate(f"{disks}-not-{node}", disks, node, "-INFINITY")
        together = {"rsc": guest, "with-rsc": disks, "with-rsc-role": "Promoted"}
        self.constrain("rsc_colocation", f"{guest}-with", together | {"score": "INFINITY"})
        order = {"first": disks, "first-action": "promote", "then": guest, "then-action": "start"}
        self.constrain("rsc_order", f"{guest}-after", order)

    def move(self, guest, node):
        self.locate(f"cli-prefer-{guest}", guest, node, "INFINITY")

    def ban(self, guest, node):
        self.locate(f"cli-ban-{guest}-on-{node}", guest, node, "-INFINITY")

    def misspell_node(self, guest, node):
        self.locate(f"{guest}-home", guest, f"{node}.example.net", "500")

    def standby(self, _guest, node):
        self.set(self.by_id(self.nodes.index(node) + 1), "instance_attributes", "standby", "on")

    def unmanage(self, guest, _node):
        self.set(self.by_id(guest), "meta_attributes", "is-managed", "false")

    def drop_order(self, guest, _node):
        self.remove(f"{guest}-after")

    def drop_colocation(self, guest, _node):
        self.remove(f"{guest}-with")

    def drop_monitor(self, guest, node):
        self.remove(self.random.choice([f"{guest}-watch-0", f"fence-{node}-watch-0"]))

    def shorten_stop(self, guest, _node):
        self.by_id(f"{guest}-stop").set("timeout", "10s")

    def limit_failures(self, guest, _node):
        replica = self.by_id(f"{guest}-disk")
        owner = self.by_id(guest) if replica is None else replica
        self.set(owner, "meta_attributes", "migration-threshold", "3")

    def misspell_option(self, guest, _node):
        self.set(self.by_id(guest), "meta_attributes", "resource-stickyness", "1000")

    def misplace_option(self, guest, _node):
        self.set(self.by_id(guest), "instance_attributes", "resource-stickiness", "1000")

    def quote_value(self, guest, _node):
        self.set(self.by_id(guest), "instance_attributes", "config", f'"/etc/guests/{guest}.xml"')

    def give_up_fencing(self, _guest, _node):
        self.option("stonith-max-attempts", "10")

    def race(self, _guest, _node):
        self.remove("of-fence-oak-instance_attributes-pcmk_delay_base")

    def stop_device(self, _guest, node):
        self.set(self.by_id(f"fence-{node}"), "meta_attributes", "target-role", "Stopped")

    def ignore_memory(self, _guest, _node):
        for guest in self.guests:
            self.set(self.by_id(guest), "utilization", "hv_memory", "4096")
        for node in self.find("nodes"):
            self.set(node, "utilization", "hv_memory", self.random.choice(["8192", "16384"]))


MISTAKES = (
    Cluster.move, Cluster.ban, Cluster.misspell_node, Cluster.standby, Cluster.unmanage,
    Cluster.drop_order, Cluster.drop_colocation, Cluster.drop_monitor, Cluster.shorten_stop,
    Cluster.limit_failures, Cluster.misspell_option, Cluster.misplace_option, Cluster.quote_value,
    Cluster.give_up_fencing, Cluster.race, Cluster.stop_device, Cluster.ignore_memory,
)  # fmt: skip
