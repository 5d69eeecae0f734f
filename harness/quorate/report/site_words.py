"""The name of a checked site, its counts, and what `--fixes` offers for it, in words."""

from collections.abc import Iterator, Sequence

from quorate.site.check.check import Checked
from quorate.site.check.compare import Difference
from quorate.site.fixes.catalogue import precautions
from quorate.site.fixes.withheld import why_withheld
from quorate.site.rules.catalogue import RULES, SEVERITIES


def short_name(checked: Checked) -> str:
    """Return the name that the cluster gives itself, or else that of its files."""
    site = checked.site
    cluster_name = site.corosync.totem["cluster_name"].value or site.options["cluster-name"].text
    return f"Cluster {checked.secrets.hide(cluster_name)}" if cluster_name else site.files.name


def name(checked: Checked, difference: Difference | None = None) -> str:
    """Return the name of the cluster, with that of its files."""
    cluster_name, files = short_name(checked), checked.site.files.name
    against = f" against {difference.old.site.files.name}" if difference else ""
    return f"{files}{against}" if cluster_name == files else f"{cluster_name} ({files}{against})"


def result(sites: Sequence[Checked], difference: Difference | None = None) -> str:
    """Return the counts for `sites`, as "2 errors, 1 warning". With `difference`, they are new."""
    counts = []
    for severity in ("error", "warning"):
        count = sum(len(checked.of(severity)) for checked in sites)
        counts.append(_counted(count, f"new {severity}" if difference else severity))
    if count := sum(len(checked.accepted) for checked in sites):
        counts.append(_counted(count, "accepted risk"))
    text = ", ".join(counts)
    return f"not fully checked; {text}" if any(checked.not_read for checked in sites) else text


def tone(sites: Sequence[Checked]) -> str:
    """Return the CSS class of the page's head for `sites`: "fail", "invalid" or "pass"."""
    if any(checked.of("error") or checked.not_read for checked in sites):
        return "fail"
    return "invalid" if any(checked.of("warning") for checked in sites) else "pass"


def not_read(checked: Checked, difference: Difference | None = None) -> list[str]:
    """Return the parts that were not read, on both sides of a change."""
    of_old = difference.old.not_read if difference else []
    return [*dict.fromkeys(checked.not_read + of_old)]


def nothing(checked: Checked) -> str:
    """Return the words for a section without findings. They say if a part was not read."""
    return "none in the parts that were read" if checked.not_read else "nothing found"


def accepted(checked: Checked) -> list[str]:
    """Return a line for each accepted finding with its reason, and for each unused risk."""
    lines = []
    for finding, risk in checked.accepted:
        subjects = " ".join(dict.fromkeys(spot.subject for spot in finding.remarks))
        title = finding.rule.title.rstrip(".")
        lines.append(f"{title} [{finding.rule.name} {subjects}]: {risk.justification}")
    return lines + checked.unused_risks


def _counted(number: int, noun: str) -> str:
    """Return `number` with `noun` in the singular or the plural, as "2 errors"."""
    return f"1 {noun}" if number == 1 else f"{number} {noun}s"


def old_findings(difference: Difference) -> Iterator[str]:
    """Yield the lines "Gone" and "Still there", with the rules broken before the change."""
    for title, findings in (("Gone", difference.gone), ("Still there", difference.unchanged)):
        if names := [
            f"{finding.rule.name} ({finding.rule.severity})"
            for finding in findings
            if not finding.accepted
        ]:
            yield f"{title}: {', '.join(names)}"


def fixes(number: int) -> str:
    """Return `number` with its noun: "1 fix" or "2 fixes"."""
    return "1 fix" if number == 1 else f"{number} fixes"


def about_fixes(checked: Checked) -> str:
    """Return how many findings `--fixes` removes; "" if none. One fix may remove several."""
    offered = [finding.fix for finding in checked.findings if not finding.accepted]
    kinds = [fix.kind for fix in offered if not why_withheld(checked.site, fix.edits)]
    plain, choice = kinds.count("plain"), kinds.count("choice")
    if checked.not_read or not plain + choice:
        return ""
    if not plain:
        what = f"{choice} of these findings, with `--choose all`"
    elif choice:
        what = f"{plain} of these findings, and for {choice} more with `--choose all`"
    else:
        what = f"{plain} of these findings"
    return f"`--fixes` writes the steps, with their undo, for {what}."


def offer_of_fixes(checked: Checked, writer: str) -> str:
    """Return what `--fixes` can do for `checked`, with the command `writer` if there is one."""
    about = about_fixes(checked)
    if not (about and writer):
        return about
    has_plain_fix = any(finding.fix.kind == "plain" for finding in checked.of(*SEVERITIES))
    command = writer if has_plain_fix else f"{writer} --choose all"
    return f"{about} It changes nothing on the cluster. Type `{command}`."


def about_precautions(checked: Checked) -> list[str]:
    """Return the lines that list possible mistakes which no file shows or rules out.

    `--choose all` writes a fix for them too.
    """
    site, has_finding = checked.site, {finding.rule.name for finding in checked.findings}
    lines = [
        f"{RULES[fix.rule].title} [{fix.rule}]"
        for fix in precautions(site)
        if fix.edits and fix.rule not in has_finding and not why_withheld(site, fix.edits)
    ]
    if checked.not_read or not lines:
        return []
    return [
        "No file shows whether the nodes have these mistakes. `--choose all` adds their fixes:",
        *lines,
    ]
