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


def create(draft: Draft, options: Options) -> None:
    """Apply `cibadmin --create`: add the call's XML to the section of `--scope`."""
    new, section = _parse_xml_text(draft, options), _section_of_scope(draft, options)
    if options.get("scope") not in SCOPES:
        raise NotUnderstood("names no section; add --scope")
    elements = [*new] if new.tag == section.tag else [new]
    ids = [element.get("id", "") for element in elements if element.tag not in REFERENCES]
    for name in filter(None, ids):
        if name in draft.by_id or ids.count(name) > 1:
            raise Repeated(name, "creates an id a second time; Pacemaker refuses it")
    for element in elements:
        _append_element(draft, section, element)


def modify(draft: Draft, options: Options) -> None:
    """Apply `cibadmin --modify`, which keeps all that the call's XML does not name."""
    new, section = _parse_xml_text(draft, options), _section_of_scope(draft, options)
    is_new = "allow-create" in options and new.get("id", "") not in {"", *draft.by_id}
    if is_new and options.get("scope") in SCOPES:
        _append_element(draft, section, new)
    else:
        _merge_element(draft, _find_existing(draft, section, new), new)


def _merge_element(draft: Draft, old: Element, new: Element) -> None:
    """Merge the attributes and children of `new` into `old`, recursively."""
    if any("++" in str(value) or "+=" in str(value) for value in new.attrib.values()):
        raise NotUnderstood("adds to a value; write the sum out")
    old.attrib.update({str(name): str(value) for name, value in new.attrib.items()})
    draft.mark(old, draft.place.line)
    for child in [*new]:
        same_tag = [*old.iterchildren(child.tag)]
        if same_id := [
            sibling for sibling in same_tag if child.get("id") in (None, sibling.get("id"))
        ]:
            _merge_element(draft, same_id[0], child)
        elif all(sibling.get("id") or _is_other_operation(sibling, child) for sibling in same_tag):
            _append_element(draft, old, child)
        else:
            raise NotUnderstood(f"names ids that the text of crmsh or pcs lacks; {WAY_OUT}")


def _is_other_operation(old: Element, new: Element) -> bool:
    """Return whether `new` is an <op> with another name than `old`."""
    return new.tag == "op" and name_of(old) != name_of(new)


def replace(draft: Draft, options: Options) -> None:
    """Apply `cibadmin --replace` to a section or to one element."""
    new = _parse_xml_text(draft, options, may_have_xpath=True)
    if new.tag in ("cib", "configuration"):
        raise NotUnderstood("replaces the whole configuration; check that XML instead")
    if "xpath" not in options:
        old = _find_existing(draft, _section_of_scope(draft, options), new)
    elif matches := _elements_at_xpath(draft, options["xpath"]):
        old = matches[0]
    else:
        raise NotUnderstood("has an XPath that finds nothing; Pacemaker refuses it")
    old.addnext(new)
    draft.remove(old)
    _mark_all(draft, new)


def delete(draft: Draft, options: Options) -> None:
    """Apply `cibadmin --delete` or `--delete-all`. To delete what is not there is no error."""
    if "xpath" in options:
        matches = _elements_at_xpath(draft, options["xpath"])
    else:
        wanted, section = _parse_xml_text(draft, options), _section_of_scope(draft, options)
        same_tag = section.iterdescendants(wanted.tag)
        attributes = set(wanted.attrib.items())
        matches = [element for element in same_tag if attributes <= set(element.attrib.items())]
        if not matches and wanted.tag not in edits.SECTIONS:  # only the CIB has all ids
            _find_existing(draft, section, wanted)
    if options["command"] != "delete-all":
        matches = matches[:1]
    for element in matches:
        draft.deleted.add(element.get("id", ""))
        draft.remove(element)


def _elements_at_xpath(draft: Draft, path: str) -> list[Element]:
    """Return the elements of `draft` that the XPath `path` selects."""
    try:
        result = etree.ElementTree(draft.root).xpath(path)
    except etree.XPathError:
        raise NotUnderstood("has an XPath that is not valid") from None
    elements = []
    if isinstance(result, list):
        elements = [match for match in result if isinstance(match, Element)]
    if not elements and draft.root.get("epoch") is None:
        raise NotUnderstood(f"has an XPath that finds nothing in these files; {WAY_OUT}")
    return elements


def _parse_xml_text(draft: Draft, options: Options, *, may_have_xpath: bool = False) -> Element:
    """Return the element in `--xml-text`. Raise NotUnderstood if Pacemaker would refuse it."""
    if ("xpath" in options and not may_have_xpath) or not options.get("xml-text"):
        raise NotUnderstood(f"is not read with a file, a pipe or --xpath; {WAY_OUT}")
    try:
        [top] = xml.parse_all(Source(draft.place.file, "cib", options["xml-text"]))
    except Unreadable:
        raise NotUnderstood("has damaged XML") from None
    if not options["command"].startswith("delete"):
        for _, reason in cib_schema.refusals(top):
            raise NotUnderstood(f"is refused: {reason}")
    return top


def _section_of_scope(draft: Draft, options: Options) -> Element:
    """Return the section that `--scope` names, or the whole CIB."""
    scope = options.get("scope", "configuration")
    if scope not in (*SCOPES, "configuration"):
        raise NotUnderstood(f"has a --scope that is not read; {WAY_OUT}")
    return draft.section(scope) if scope in SCOPES else draft.root


def _find_existing(draft: Draft, section: Element, wanted: Element) -> Element:
    """Return the element in `section` with the tag and id of `wanted`, or raise NotUnderstood."""
    for element in section.iter(wanted.tag):
        if wanted.get("id") in (None, element.get("id")):
            return element
    draft.find(wanted.get("id", ""), [wanted.tag])
    raise NotUnderstood("names something outside of its --scope")


def _append_element(draft: Draft, parent: Element, new: Element) -> None:
    """Append `new` to `parent`, and note its ids and its line."""
    parent.append(new)
    _mark_all(draft, new)


def _mark_all(draft: Draft, top: Element) -> None:
    """Note the id and the current line for `top` and each element below."""
    for element in top.iter("*"):
        draft.mark(element, draft.place.line)
