"""`cibadmin`, with the XML in its own line or in a here-document."""

from lxml import etree

from quorate.programs.quorate_edit.cib import name_of
from quorate.site.read import cib_schema, edits, xml
from quorate.site.read.cib import REFERENCES
from quorate.site.read.draft import Draft, NotUnderstood, Repeated
from quorate.site.read.pacemaker_tools.options import Options
from quorate.site.read.source import Source, Unreadable
from quorate.site.read.xml import Element

SCOPES = {*edits.SECTIONS.values(), "rsc_defaults", "op_defaults", "fencing-topology"}
WAY_OUT = "use the output of `cibadmin -Q`"


def create(draft: Draft, given: Options) -> None:
    """`--create`."""
    new, section = _xml(draft, given), _scope(draft, given)
    if given.get("scope") not in SCOPES:
        raise NotUnderstood("names no section; add --scope")
    elements = [*new] if new.tag == section.tag else [new]
    ids = [element.get("id", "") for element in elements if element.tag not in REFERENCES]
    for name in filter(None, ids):
        if name in draft.by_id or ids.count(name) > 1:
            raise Repeated(name, "creates an id a second time; Pacemaker refuses it")
    for element in elements:
        _put(draft, section, element)


def modify(draft: Draft, given: Options) -> None:
    """`--modify`, which keeps all that the XML does not name."""
    new, section = _xml(draft, given), _scope(draft, given)
    is_new = "allow-create" in given and new.get("id", "") not in {"", *draft.by_id}
    if is_new and given.get("scope") in SCOPES:
        _put(draft, section, new)
    else:
        _merge(draft, _existing(draft, section, new), new)


def _merge(draft: Draft, old: Element, new: Element) -> None:
    if any("++" in str(value) or "+=" in str(value) for value in new.attrib.values()):
        raise NotUnderstood("adds to a value; write the sum out")
    old.attrib.update({str(name): str(value) for name, value in new.attrib.items()})
    draft.mark(old, draft.place.line)
    for child in [*new]:
        alike = [*old.iterchildren(child.tag)]
        if same := [one for one in alike if child.get("id") in (None, one.get("id"))]:
            _merge(draft, same[0], child)
        elif all(one.get("id") or _is_other_operation(one, child) for one in alike):
            _put(draft, old, child)
        else:
            raise NotUnderstood(f"names ids that the text of crmsh or pcs lacks; {WAY_OUT}")


def _is_other_operation(one: Element, new: Element) -> bool:
    return new.tag == "op" and name_of(one) != name_of(new)


def replace(draft: Draft, given: Options) -> None:
    """`--replace` of a section or of one element."""
    new = _xml(draft, given, may_have_xpath=True)
    if new.tag in ("cib", "configuration"):
        raise NotUnderstood("replaces the whole configuration; check that XML instead")
    if "xpath" not in given:
        old = _existing(draft, _scope(draft, given), new)
    elif found := _at_xpath(draft, given["xpath"]):
        old = found[0]
    else:
        raise NotUnderstood("has an XPath that finds nothing; Pacemaker refuses it")
    old.addnext(new)
    draft.remove(old)
    _mark_all(draft, new)


def delete(draft: Draft, given: Options) -> None:
    """`--delete` and `--delete-all`. To delete what is not there is no error."""
    if "xpath" in given:
        found = _at_xpath(draft, given["xpath"])
    else:
        wanted, section = _xml(draft, given), _scope(draft, given)
        named = section.iterdescendants(wanted.tag)
        found = [one for one in named if {*wanted.attrib.items()} <= {*one.attrib.items()}]
        if not found and wanted.tag not in edits.SECTIONS:  # only the CIB has all ids
            _existing(draft, section, wanted)
    for one in found if given["command"] == "delete-all" else found[:1]:
        draft.deleted.add(one.get("id", ""))
        draft.remove(one)


def _at_xpath(draft: Draft, path: str) -> list[Element]:
    try:
        found = etree.ElementTree(draft.root).xpath(path)
    except etree.XPathError:
        raise NotUnderstood("has an XPath that is not valid") from None
    elements = [one for one in found if isinstance(one, Element)] if isinstance(found, list) else []
    if not elements and draft.root.get("epoch") is None:
        raise NotUnderstood(f"has an XPath that finds nothing in these files; {WAY_OUT}")
    return elements


def _xml(draft: Draft, given: Options, *, may_have_xpath: bool = False) -> Element:
    if ("xpath" in given and not may_have_xpath) or not given.get("xml-text"):
        raise NotUnderstood(f"is not read with a file, a pipe or --xpath; {WAY_OUT}")
    try:
        [top] = xml.parse_all(Source(draft.place.file, "cib", given["xml-text"]))
    except Unreadable:
        raise NotUnderstood("has damaged XML") from None
    for _, why in () if given["command"].startswith("delete") else cib_schema.refusals(top):
        raise NotUnderstood(f"is refused: {why}")
    return top


def _scope(draft: Draft, given: Options) -> Element:
    scope = given.get("scope", "configuration")
    if scope not in (*SCOPES, "configuration"):
        raise NotUnderstood(f"has a --scope that is not read; {WAY_OUT}")
    return draft.section(scope) if scope in SCOPES else draft.root


def _existing(draft: Draft, section: Element, wanted: Element) -> Element:
    for one in section.iter(wanted.tag):
        if wanted.get("id") in (None, one.get("id")):
            return one
    draft.find(wanted.get("id", ""), [wanted.tag])
    raise NotUnderstood("names something outside of its --scope")


def _put(draft: Draft, parent: Element, new: Element) -> None:
    parent.append(new)
    _mark_all(draft, new)


def _mark_all(draft: Draft, top: Element) -> None:
    for one in top.iter("*"):
        draft.mark(one, draft.place.line)
