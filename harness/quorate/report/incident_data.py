"""The result of `quorate explain` for `--json`."""

from datetime import UTC, datetime, timedelta, timezone

from quorate.incident.account import Account
from quorate.incident.chain import Chain
from quorate.incident.course import Outcome, Step
from quorate.incident.equal import group_equal_incidents
from quorate.incident.explain import Explanation
from quorate.incident.line import Line
from quorate.incident.read.formats import LONGEST
from quorate.incident.read.times import DATED_S, moment
from quorate.report.incidents import outcome_sentence, step_sentence
from quorate.site.read.source import Place


def explanation_data(explanation: Explanation) -> dict[str, object]:
    """Return `explanation` as data for JSON. A time without a date is None."""
    zone = None if explanation.zone_s is None else timezone(timedelta(seconds=explanation.zone_s))

    def iso_time(at_s: float) -> str | None:
        """Return `at_s` in ISO 8601, or None if it has no date."""
        if at_s < DATED_S:
            return None
        local = datetime.fromtimestamp(at_s, UTC).replace(tzinfo=zone)
        return local.isoformat(timespec="milliseconds")

    def link_json(text: str, place: Place, at_s: float | None) -> dict[str, object]:
        """Return the JSON object for `text`, with its time, its `place` and the quoted line."""
        where = {**place._asdict(), "quote": explanation.quotes.get(place)}
        return {"text": text, "time": iso_time(at_s) if at_s else None, **where}

    def quotes_json(lines: list[Line]) -> list[dict[str, object]]:
        """Return a JSON object with the place and the quoted text of each of `lines`."""
        return [{**line.place._asdict(), "quote": explanation.quotes[line.place]} for line in lines]

    def chain_json(cause: Chain, new: list[Line]) -> dict[str, object]:
        """Return the JSON object for the chain `cause`, with the `new` log lines before it."""
        links = [link_json(part.text, part.place, part.at_s) for part in cause.links]
        facts = {"found": not cause.fetch, "fetch": cause.fetch, "fix": cause.fix}
        return {"links": links, **facts, "new_before": quotes_json(new)}

    def step_json(taken: Step) -> dict[str, object]:
        """Return the JSON object for the step `taken`, with its result and its length."""
        is_timed = taken.result != "unknown" and moment(taken.from_s)
        length_s = round(taken.until_s - taken.from_s, 3) if is_timed else None
        facts = {
            "step": taken.what,
            "subject": taken.subject,
            "node": taken.node,
            "result": taken.result,
        }
        return {
            **link_json(step_sentence(taken), taken.place, taken.from_s),
            **facts,
            "length_s": length_s,
        }

    def outcome_json(outcome: Outcome) -> dict[str, object]:
        """Return the JSON object for `outcome`: from where to where a resource went."""
        facts = {
            "resource": outcome.resource,
            "from": outcome.source,
            "to": outcome.target,
            "down": outcome.is_down,
        }
        return {
            **link_json(outcome_sentence(outcome), outcome.line.place, outcome.line.at_s),
            **facts,
        }

    groups = {
        id(incident): number
        for number, group in enumerate(group_equal_incidents(explanation.incidents), 1)
        for incident in group
    }
    incidents = [
        {
            "group": groups[id(incident)],
            "from": iso_time(incident.from_s),
            "until": iso_time(incident.until_s),
            "first": link_json(incident.first.text, incident.first.place, incident.first.at_s),
            "chains": [chain_json(cause, incident.new.get(cause, [])) for cause in incident.chains],
            "steps": [*map(step_json, incident.steps)],
            "resources": [*map(outcome_json, incident.outcomes)],
        }
        for incident in explanation.incidents
    ]
    return {
        "incidents": incidents,
        "more_incidents": explanation.earlier_s is not None,
        "set_aside": quotes_json(explanation.aside),
        "rare_lines": quotes_json(explanation.rare),
        "nodes": explanation.nodes,
        **_account_json(explanation.account),
        "clocks": explanation.clocks,
        "not_seen": explanation.unseen,
    }


def _account_json(account: Account) -> dict[str, object]:
    """Return which files were read, and which lines and files were not."""
    lost = [
        {**place._asdict(), "quote": text, "count": count}
        for count, (place, text) in account.lost.values()
    ]
    others = [
        {"file": file.name, "quote": file.first_line[:LONGEST] or None, "seems_a_log": file.is_log}
        for file in account.others
    ]
    read = {"logs": [*account.lines], "lines_read": account.lines, "all_read": account.is_whole}
    return {**read, "not_understood": lost, "other_files": others}
