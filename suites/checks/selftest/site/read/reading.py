"""Texts as a site, and what a CIB means, whatever its ids and its spelling."""

from textwrap import dedent

from quorate.site.read.files import find
from quorate.site.site import Site

SAME = {"master": "promoted", "slave": "unpromoted", "0": "false", "1": "true"}
USUAL = {("kind", "mandatory"), ("boolean-op", "and")}


def site_of(folder, *texts, **named):
    folder.mkdir(exist_ok=True)
    for name, text in {**{f"part{n}": text for n, text in enumerate(texts)}, **named}.items():
        (folder / name).write_text(dedent(text))
    return Site(find(folder))


def meaning(site):
    assert site.unread == []
    cib = site.cib
    others = ("constraints/*", "fencing-topology/*", "tags/*")
    return {
        "nodes": sorted(site.nodes),
        "options": values(cib.options),
        "groups": {g.get("id"): g.xpath("primitive/@id") for g in cib.find("resources//group")},
        **{path: sorted(map(_tree, cib.find(path))) for path in others},
        **{one.id: _resource(one) for one in site.resources},
    }


def values(settings, *but):
    return {name: _word(one.text) for name, one in settings.items() if name not in but and one}


def _resource(one):
    monitors = sorted((op["interval"].seconds(), _word(op["role"].text)) for op in one.monitors)
    parents = [parent.get("id") for parent in one.parents]
    own = values(one.params), values(one.meta, "promotable")
    return one.agent, parents, one.is_promotable, own, monitors, one.timeout_s("stop")


def _word(text):
    return SAME.get(text.lower(), text.lower())


def _tree(element):
    own = {(key, _word(text)) for key, text in element.attrib.items()} - USUAL
    aside = {"quorate-file"} if element.tag.endswith("_ref") else {"quorate-file", "id"}
    kept = sorted(pair for pair in own if pair[0] not in aside and pair[1] != "started")
    return element.tag, kept, [*map(_tree, element)]
