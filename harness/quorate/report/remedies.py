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
    """Return what to do about the first doubt of an invalid test."""
    if judged.doubts:
        for rule, remedy in REMEDIES.items():
            if judged.doubts[0].is_of(rule):
                return remedy
    return OTHERWISE
