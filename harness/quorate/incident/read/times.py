"""The time with which a line of a log begins, in any usual form and language."""

import re
from calendar import timegm
from dataclasses import dataclass
from functools import lru_cache
from time import gmtime, strftime

NAMES = """
jan january janv ene gen sty led oca tammi янв січ
feb february févr fév fev lut úno şub helmi febr фев лют
mar march mär mrz mars mrt maa bře maalis márc мар бер
apr april avr avril abr kwi dub nis huhti ápr апр кві
may mai mei mag maj kvě touko máj мая май тра
jun june juin giu cze čen čvn haz kesä jún juni июн чер
jul july juil lug lip čec čvc tem heinä júl juli июл лип
aug august août aoû ago sie srp ağu elo авг сер
sep september sept set wrz zář eyl syys szept сен вер
oct october okt ott out paź říj eki loka окт жов
nov november lis kas marras ноя лис
dec december dez déc dic des gru pro ara joulu дек гру
"""  # noqa: RUF001  Russian and Ukrainian
MONTHS = {name: n for n, names in enumerate(NAMES.split("\n")) for name in names.split()}
MONTHS |= {re.sub("[^a-z]", "\ufffd", name): n for name, n in MONTHS.items() if min(name) <= "z"}
"""In a log that is not in UTF-8, each letter with an accent has become U+FFFD."""
LETTER = r"[^\0-@\[-`{-\xbf]"
BEFORE = (
    r"[-+#>|`*\" \t]{0,60}+(?:\[code\])?(?:[\w/.@+-]{1,200}(?:: ?|-| +\| ))??"
    r"(?:\d{1,9}[-:|\t ][ \t]{0,9})??"
    r"(?:<(?P<priority>\d{1,3})>(?P<rfc5424>1 )?)?"
)
"""What a mail, `grep`, `cat -n`, `pdsh` and the syslog protocol put before a line."""
STAMP = re.compile(
    rf"{BEFORE}(?:(?P<agent>[^\s\[]+(?:\)|(?=\S+\s+\d+/\d\d/\d\d_)))\[\d+\]:\s+)?"
    rf"(?:(?P<bracket>\[)?(?:{LETTER}{{1,5}}\.?,? +)??"
    rf"(?P<minute>(?:(?P<month>{LETTER}{{3,9}}|\d\d?[^\0-\x7f]{{1,3}})\.? *\d\d?,? +(?:\d{{4}} )?"
    r"|\d{4}[-/]\d\d[-/]\d\d[T _])\d\d:\d\d)(?::(?P<second>\d\d(?:[.,]\d+)?)|(?=\]))"
    r"(?P<zone>Z| UTC| ?[+-]\d\d(?::?\d\d)?)?(?: (?:[A-Z]{2,3}T|MSK|WIB)(?= \S+ \S+:))?"
    r"(?: (?P<year>[12]\d{3})(?![^\] ]))?\]?"
    r"|(?P<epoch>1\d{9}(?:\.\d+)?)(?= )"
    r"|\[ *(?P<later>\+)?(?P<uptime>\d{1,8}\.\d{6})(?: <[ \d.*]+>)?\](?:\[ *[TC]\d+\])?)"
)
UNTIMED_S, DATED_S = 2e8, 3e8
"""An uptime is below both. Lines without a time count from the first, and dates from the second."""


@dataclass
class Calendar:
    """Turns a time into seconds of the wall clock: their UTC form reads as the logs do."""

    near_s: float
    """A time without a year gets the one that brings it nearest to this."""
    zone_s: int | None = None
    """The offset of the first time that had one. Later ones are converted to it."""

    def seconds(self, stamp: re.Match[str], previous_s: float) -> float:
        """Return the time of a line. `dmesg -H` counts from the previous one.

        Raises:
            ValueError: there is no such date.
        """
        minute, second, zone, year = stamp.group("minute", "second", "zone", "year")
        if minute:
            at_s = _minute_s(minute, stamp["month"], year, self.near_s)
            at_s += float(second.replace(",", ".")) if second else 0
            return self.converted(at_s, _zone_s(zone.strip())) if zone else at_s
        if stamp["epoch"]:
            return self.converted(float(stamp["epoch"]), 0)
        return float(stamp["uptime"]) + (previous_s if stamp["later"] else 0)

    def converted(self, at_s: float, zone_s: int) -> float:
        """Convert `at_s` from the zone with the offset `zone_s` to the zone of this calendar."""
        if self.zone_s is None:
            self.zone_s = zone_s
        return at_s - zone_s + self.zone_s


def time_of_day_s(text: str, previous_s: float) -> float:
    """Return the seconds of the undated time `text`, which follows the time `previous_s`.

    A time that is far earlier than the previous one is of the next day.
    """
    hour, minute, second = map(float, text.split(":"))
    at_s = UNTIMED_S + hour * 3600 + minute * 60 + second
    return at_s + 86400 * max(0, round((previous_s - at_s) / 86400))


def moment(at_s: float) -> str:
    """Format `at_s` as a syslog time or as an uptime; "" if its log has no times."""
    if at_s > DATED_S:
        return strftime("%b %d %H:%M:%S", gmtime(at_s))
    return f"uptime {at_s:.0f} s" if at_s < UNTIMED_S / 2 else ""


def stamp_of(text: str) -> re.Match[str] | None:
    """Return the time at the beginning of a line."""
    stamp = STAMP.match(text, 0, 400)
    return stamp if stamp and (not stamp["month"] or _month(stamp["month"])) else None


def style_of(stamp: re.Match[str]) -> str:
    """Return how complete the timestamp `stamp` is: "zone", "year", "day" or "uptime"."""
    if stamp["uptime"]:
        return "uptime"
    if stamp["zone"] or stamp["epoch"]:
        return "zone"
    return "year" if stamp["year"] or re.search(r"\d{4}", stamp["minute"]) else "day"


@lru_cache(maxsize=256)
def _month(name: str) -> int:
    """Return the number of the month `name`, or 0. Chinese, Japanese and Korean write that."""
    number = re.match("[0-9]+", name)
    return int(number[0]) if number else MONTHS.get(name.lower(), 0)


@lru_cache(maxsize=4096)
def _minute_s(text: str, month: str | None, year: str | None, near_s: float) -> float:
    """Return the seconds of the minute `text`. Without a year, take the one nearest `near_s`."""
    numbers = [*map(int, re.findall("[0-9]+", text.removeprefix(month or "")))]
    if not month:
        return _date_s(*numbers)
    day, *stated, hour, minute = numbers
    near = gmtime(near_s).tm_year
    years = stated or ([int(year)] if year else [near - 1, near, near + 1])
    times_s = (_date_s(candidate, _month(month), day, hour, minute) for candidate in years)
    return min(times_s, key=lambda at_s: abs(at_s - near_s))


def _date_s(year: int, month: int, day: int, hour: int, minute: int) -> float:
    """Return the seconds of a minute, or raise ValueError if there is no such date."""
    if not (1970 <= year < 2200 and 1 <= day <= 31 and hour < 24 and minute < 60):
        raise ValueError("no such date")
    return timegm((year, month, day, hour, minute, 0))


def _zone_s(text: str) -> int:
    """Return the offset of a zone such as `+02:00` from UTC."""
    if text[0] not in "+-":
        return 0
    return int(text[:3]) * 3600 + int(text[0] + (text[3:].strip(":") or "0")) * 60
