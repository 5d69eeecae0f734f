"""What to do about an invalid test."""

from quorate.judge.judgement import Judgement

REMEDIES = {
    "load.strangers": "Run nothing else on this machine, and repeat the test.",
    "load.slow": "Repeat the test. If it stays invalid, set a fixed `clock_rate` below the run's.",
    "load": "Repeat the test with fewer other programs and labs, and without a fixed `clock_rate`.",
    "emulator": "Repeat the test. With KVM, no guest hangs or crashes like that.",
    "fault": "Repeat the test. Its evidence shows what the node answered about the fault.",
}
"""By the rule of a doubt, or by its beginning."""
OTHERWISE = "Repeat the test. If it stays invalid, look at log.txt in the folder of the run."


def remedy_of(judged: Judgement) -> str:
    """Return the remedy for the first doubt."""
    found = (
        REMEDIES[rule] for doubt in judged.doubts[:1] for rule in REMEDIES if doubt.is_of(rule)
    )
    return next(found, OTHERWISE)
