"""quorate-edit finds an option by its meaning, and leaves the rest of a file as it is."""

import pytest
from quorate.programs.quorate_edit import texts
from quorate.programs.quorate_edit.edit import Edit, Stop
from quorate.site.fixes.crmsh_copy import in_crmsh
from quorate.site.fixes.xml_copy import in_xml

TWO = "resource a { device minor 1; }\nresource b {\n\tnet {\n\t\tko-count 9; # slow\n\t}\n}\n"
KO = {"kind": "drbd", "owner": "net", "name": "ko-count"}
FILES = {
    "into common": (
        "common {\n  net {\n    protocol C;\n  }\n}\nresource a { }\n",
        Edit(**KO, old="", new="3"),
        "common {\n  net {\n    protocol C;\n    ko-count 3;\n  }\n}\nresource a { }\n",
    ),
    "a section with only a comment": (
        "resource a {\r\n\tnet {\r\n\t\t# ko-count 5; }\r\n\t}\r\n}\r\n",
        Edit(**KO, old="", new="3"),
        "resource a {\r\n\tnet {\r\n\t\t# ko-count 5; }\r\n\t\tko-count 3;\r\n\t}\r\n}\r\n",
    ),
    "a new section": (
        TWO,
        Edit(**KO, old="", new="3", resources=("a",)),
        TWO.replace("minor 1;", "minor 1; net { ko-count 3; }"),
    ),
    "its own value": (
        TWO,
        Edit(**KO, old="9", new="3", resources=("b",)),
        TWO.replace("9;", "3;"),
    ),
    "not for the other resource": (
        "common { }\nresource a { }\nresource b { }\n",
        Edit(**KO, old="", new="3", resources=("b",)),
        "common { }\nresource a { }\nresource b { net { ko-count 3; } }\n",
    ),
    "beside a secret with braces": (
        'resource a { net { shared-secret "}{;#"; } }\n',
        Edit("drbd", "handlers", "split-brain", "", "/bin/tell root"),
        'resource a { net { shared-secret "}{;#"; } handlers { split-brain "/bin/tell root"; } }\n',
    ),
    "corosync": (
        "totem {\n    version: 2\n    interface {\n        token: 1\n    }\n}\n",
        Edit("corosync", "totem", "token", "", "3000"),
        "totem {\n    version: 2\n    interface {\n        token: 1\n    }\n    token: 3000\n}\n",
    ),
    "a VM": (
        "<!-- <backend emulator/> --><backend a='b'/><backend type='emulator'/>",
        Edit("vm", "/a.xml", "backend[emulator]/keep", "", "yes"),
        "<!-- <backend emulator/> --><backend a='b'/><backend keep='yes' type='emulator'/>",
    ),
    "a variable": (
        '#SBD_OPTS="-n x"\nSBD_OPTS="-v -n a" # mine\n',
        Edit("variable", "/etc/default/sbd", "SBD_OPTS", "-v -n a", "-v -n b"),
        '#SBD_OPTS="-n x"\nSBD_OPTS="-v -n b" # mine\n',
    ),
}


@pytest.mark.parametrize(("old", "edit", "new"), FILES.values(), ids=FILES)
def test_an_edit_and_its_undo_change_only_the_option(old, edit, new):
    assert texts.values({"f": old}, edit) == {edit.old}
    assert texts.written({"f": old}, edit) == {"f": new}
    assert texts.values({"f": new}, edit) == {edit.new}
    assert texts.written({"f": new}, edit.undo) == {"f": old}


def test_each_resource_counts_with_the_value_that_it_has():
    assert texts.values({"f": TWO}, Edit(**KO, old="", new="3")) == {"", "9"}
    with pytest.raises(Stop, match="no resource c"):
        texts.values({"f": TWO}, Edit(**KO, old="", new="3", resources=("c",)))


def test_an_option_stays_in_common_if_another_resource_has_it_from_there():
    text = "common { net { ko-count 9; } }\nresource a { }\nresource b { }\n"
    with pytest.raises(Stop, match="other resources"):
        texts.written({"f": text}, Edit(**KO, old="9", new="", resources=("a",)))


VM = 'primitive vm X params a="op b=1" \\\n    op stop timeout=5 op monitor interval=9\n'


@pytest.mark.parametrize(
    ("edit", "old", "new"),
    [
        (Edit("param", "vm", "b", "", "x y"), 'b=1"', 'b=1" b="x y"'),
        (Edit("meta", "vm", "b", "", "2"), 'b=1"', 'b=1" \\\n    meta b=2'),
        (Edit("param", "vm", "a", "op b=1", ""), ' params a="op b=1"', ""),
        (Edit("op", "vm", "stop", "interval=0 timeout=5", "interval=0 timeout=7"), "=5", "=7"),
        (Edit("op", "vm", "monitor/9", "interval=9", "interval=9 timeout=7"), "=9", "=9 timeout=7"),
        (Edit("property", "", "c", "", "1"), "=9\n", "=9\nproperty c=1\n"),
    ],
)
def test_the_text_of_crmsh_keeps_its_other_words(edit, old, new):
    assert in_crmsh(VM, edit) == VM.replace(old, new)


def test_xml_keeps_its_head_its_comments_and_its_indentation():
    old = """<?xml version="1.0"?>
<cib>
  <nodes>
    <!-- the first -->
    <node id="1" uname="a"/>
  </nodes>
</cib>
"""
    inside = """>
      <utilization id="nodes-1-utilization">
        <nvpair id="nodes-1-utilization-cpu" name="cpu" value="8"/>
      </utilization>
    </node>"""
    new = in_xml(old, Edit("utilization", "a", "cpu", "", "8"))
    assert new == old.replace('uname="a"/>', f'uname="a"{inside}')
