"""Makes an edit in the XML of a CIB. All other lines stay as they are."""

import re

from lxml import etree

from quorate.programs.quorate_edit import cib
from quorate.programs.quorate_edit.edit import Stop
from quorate.saved_text import with_line_ends_of, with_line_feeds
from quorate.site.edits.fix import Edit
from quorate.site.fixes.commands import operation_of
from quorate.site.fixes.xml_spelling import with_spelling_of
from quorate.site.read.xml import Element


def in_xml(text: str, edit: Edit) -> str:
    """Return the XML `text` with `edit` made.

    What it adds is indented as its neighbours are.

    Raises:
        Stop: it has no place for the edit.
    """
    plain = with_line_feeds(text)
    first_tag = re.search(r"<\w", plain)
    start, end = first_tag.start() if first_tag else 0, plain.rfind(">") + 1
    elements = plain[start:end]
    parser = etree.XMLParser(resolve_entities=False, strip_cdata=False)
    root = etree.fromstring(f"<all>{elements}</all>".encode(errors="replace"), parser)
    unedited = _serialise_children(root)
    _edit_tree(root, edit)
    edited = with_spelling_of(elements, unedited, _serialise_children(root))
    return with_line_ends_of(text, plain[:start] + edited + plain[end:])


def _serialise_children(root: Element) -> str:
    """Return the XML inside `root`, the `<all>` element that was wrapped around a file."""
    return etree.tostring(root, encoding="unicode").removeprefix("<all>").removesuffix("</all>")


def _edit_tree(root: Element, edit: Edit) -> None:
    """Make `edit` in the XML tree `root`: set or remove a value, an operation or a constraint."""
    owner = cib.owner_in(root, edit)
    existing = cib.elements(owner, edit)
    if owner is None:
        if (configuration := root.find(".//configuration")) is None:
            raise Stop("the XML is only a part")
        owner = _append(configuration, etree.Element(cib.SECTIONS[edit.kind]))
    if not edit.new:
        for element in existing:
            _remove(element)
    elif edit.kind == "constraint":
        _append(owner, etree.fromstring(edit.new))
    elif edit.kind == "op":
        _set_operation(owner, existing, edit)
    else:
        _set_value(owner, existing, edit)


def _set_operation(owner: Element, existing: list[Element], edit: Edit) -> None:
    """Set the values of `edit` on the `existing` operation, or add the operation to `owner`."""
    if existing:
        for pair in sorted({*edit.new.split()} - {*edit.old.split()}):
            name, value = pair.split("=")
            if name in cib.OPERATION_PARAMETERS:
                parameter = Edit("param", edit.id, name, "", value)
                _set_value(existing[0], cib.elements(existing[0], parameter), parameter)
            else:
                existing[0].set(name, value)
        return
    operations = owner.find("operations")
    operations = _append(owner, etree.Element("operations")) if operations is None else operations
    _append(operations, operation_of(edit))


def _set_value(owner: Element, existing: list[Element], edit: Edit) -> None:
    """Set the value of `edit` on the `existing` nvpairs, or add an nvpair to `owner`."""
    for element in existing:
        element.set("value", edit.new)
    if not existing:
        tag = cib.SETS[edit.kind]
        prefix = "nodes-" if owner.tag == "node" else ""
        set_id = f"{prefix}{owner.get('id', owner.tag)}-{tag}"
        sets = cib.plain_sets(owner, edit)
        values = sets[0] if sets else _append(owner, etree.Element(tag, id=set_id))
        pair = {"id": f"{values.get('id')}-{edit.name}", "name": edit.name, "value": edit.new}
        _append(values, etree.Element("nvpair", pair))


def _space_before(element: Element) -> str:
    """Return the white space that stands before `element` in its document."""
    previous, parent = element.getprevious(), element.getparent()
    return (previous.tail if previous is not None else getattr(parent, "text", "")) or ""


def _append(parent: Element, element: Element) -> Element:
    """Append `element` to `parent`, indented as its siblings are, and return `element`."""
    if len(parent):
        element.tail, parent[-1].tail = parent[-1].tail, _space_before(parent[-1])
    else:
        element.tail = _space_before(parent)
        parent.text = element.tail and f"{element.tail}  "
    parent.append(element)
    return element


def _remove(element: Element) -> None:
    """Remove `element` from its parent, and keep the indentation of what follows."""
    previous, parent = element.getprevious(), element.getparent()
    if previous is not None:
        previous.tail = element.tail
    if parent is not None:
        parent.text = element.tail if previous is None else parent.text
        parent.remove(element)
