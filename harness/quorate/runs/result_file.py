"""The file `result.json` in a test's folder: what the result depends on, and how the test ended.

A gate or a night writes it when a test begins, and again when the test has ended. So it is there
after a kill, which leaves no junit.xml.
"""

from collections.abc import Iterator
from pathlib import Path

from pydantic import AwareDatetime, BaseModel, ValidationError

from quorate.files import write_text
from quorate.judge.judgement import Judgement

FILE = "result.json"


class ResultFile(BaseModel, frozen=True):
    """One run of one test."""

    test: str
    """Pytest's node id."""
    key: str
    """The digest of the cluster, the test's source, the limits, the options and Quorate itself."""
    packages: str
    """The digest of the packages on the nodes; empty if the lab had no image."""
    began: AwareDatetime
    has_ended: bool = False
    """False while the test runs, and after it was cut off."""
    was_observed: bool = False
    """Whether the judge has a verdict of it. If that is gone, the result is invalid."""
    pytest_result: Judgement | None = None
    """How pytest saw it end. That is the verdict of a test that nobody has observed."""
    skipped: str = ""
    """Why pytest skipped the test."""
    judged_in: str = ""
    """The name of the test whose fault has served this one too."""
    accepted_risks: tuple[str, ...] = ()
    """The digest of each accepted risk that names a promise which the test saw broken."""

    @property
    def observed_test(self) -> str:
        """The id of the test that has the record: this one, or the one whose fault it shared."""
        return sibling(self.test, self.judged_in) if self.judged_in else self.test

    def write(self, test_folder: Path) -> None:
        """Write the file into the folder of its test.

        Raises:
            LabError: it cannot be written.
        """
        content = self.model_dump_json(indent=1, exclude_defaults=True)
        write_text(test_folder / FILE, content + "\n")


def sibling(test: str, name: str) -> str:
    """Return the id of the test that is called `name`, and stands in the file of `test`."""
    return f"{test.rpartition('::')[0]}::{name}"


def result_files(run: Path) -> Iterator[tuple[Path, ResultFile]]:
    """Yield the folder and the file of each test of `run`. A damaged file counts as missing."""
    for file in sorted(run.glob(f"*/{FILE}")):
        try:
            yield file.parent, ResultFile.model_validate_json(file.read_bytes())
        except OSError, ValidationError:
            continue
