"""The updates of an image, with the real apt. Only the unpacking of Debian is left out."""

import shutil

import pytest
from quorate.errors import LabError
from quorate.lab.images import debian, image, node, updates
from quorate.lab.state import State
from quorate.night import clusters
from quorate.night.today import todays_image
from quorate.plan.load import load
from quorate.plan.sources import PackageSource

from suites.checks.selftest.gate.test_own_packages import STATUS, archive

pytestmark = pytest.mark.programs


@pytest.fixture
def state(tmp_path):
    return State(tmp_path / "labs")


@pytest.fixture
def offer(tmp_path, monkeypatch):
    """Puts a version into the archive. A build installs the one that it is told."""
    has = []

    def unpack(_release, _recipe, work, **_):
        if not (tmp_path / "debian").exists():
            raise LabError("mmdebstrap failed")
        files = {
            "etc/apt/sources.list": f"deb [trusted=yes] copy:{tmp_path}/debian ./\n",
            "var/lib/dpkg/status": STATUS.replace("2.0", has[-1]),
        }
        for name, text in files.items():
            (work / "rootfs" / name).parent.mkdir(parents=True)
            (work / "rootfs" / name).write_text(text)
        return work / "rootfs"

    def offer(version, installs=None):
        debian.index(archive(tmp_path / "debian", version))
        has.append(installs or version)

    monkeypatch.setattr(debian, "unpack", unpack)
    monkeypatch.setattr(node, "assemble", lambda *_: None)
    monkeypatch.setattr(image, "NEEDED_MIB", 0)
    offer("1.0")
    return offer


def test_an_image_is_built_only_for_an_update_and_then_serves_each_run(state, plan, offer):
    first = updates.renewed(state, plan)
    assert updates.renewed(state, plan) == first
    offer("2.0")
    assert image.for_nodes(state, plan) == first
    second = updates.renewed(state, plan)
    assert (first.versions, second.versions) == ({"tool": "1.0"}, {"tool": "2.0"})
    assert image.for_nodes(state, plan) == second
    assert image.for_nodes(state, load(settings=[f"node_image={first.folder.name}"])) == first
    updates.remove(state, [second.folder.name], but=[second.folder.name])
    assert [*state.images.glob("node-image-*")] == [second.folder]
    with pytest.raises(LabError, match="is gone"):
        image.for_nodes(state, load(settings=[f"node_image={first.folder.name}"]))


def test_an_offer_that_the_build_does_not_take_is_no_news_the_next_night(state, plan, offer):
    updates.renewed(state, plan)
    offer("2.0", installs="1.0")
    assert updates.renewed(state, plan) == updates.renewed(state, plan)


def test_a_named_version_is_not_updated(state, offer):
    plan = load(settings=["packages.data.tool='1.0'"])
    first = updates.renewed(state, plan)
    offer("2.0")
    assert updates.renewed(state, plan) == first


@pytest.mark.usefixtures("offer")
def test_the_image_of_a_checkpoint_stays(state, plan):
    name = updates.renewed(state, plan).folder.name
    state.checkpoint.mkdir(parents=True)
    (state.checkpoint / "manifest.json").write_text(f'{{"digest": "1-{name}-guest-image-2"}}')
    updates.remove(state, [name], but=[])
    assert (state.images / name).is_dir()


@pytest.mark.usefixtures("offer")
@pytest.mark.parametrize("settings", [[], ["packages.data.more='*'"]])
def test_a_silent_source_leaves_the_last_image(state, plan, tmp_path, settings):
    last = updates.renewed(state, plan)
    shutil.rmtree(tmp_path / "debian")
    found, why = todays_image(state, load(settings=settings), last.folder.name)
    assert found == last
    assert why.startswith("no updates: ")


def test_an_image_that_is_built_again_with_other_versions_is_another_cluster(tmp_path, plan):
    old, new = (clusters.keep(tmp_path, plan, f"node-image-{'1' * 12}", {"a": v}) for v in "12")
    assert [(one.before, one.after) for one in clusters.changes(old, new).packages] == [("1", "2")]


def test_an_image_that_was_never_built_does_not_count_as_unchanged(tmp_path, plan):
    old = clusters.keep(tmp_path, plan, f"node-image-{'1' * 12}", {"tool": "1.0"})
    new = clusters.keep(tmp_path, plan, f"node-image-{'2' * 12}", {})
    assert [one.after for one in clusters.changes(old, new).packages] == [new.image]


@pytest.mark.usefixtures("offer")
def test_a_mirror_without_security_updates_is_named(state, plan, monkeypatch):
    said = []
    monkeypatch.setattr(updates.reporter, "say", said.append)
    built = updates.renewed(state, plan)
    assert f"warning: {updates.NO_SECURITY}" in said
    line = "http://mirror.example.com/updates trixie-security main"
    own = plan.model_copy(update={"sources": {"own": PackageSource(apt=line)}})
    assert not updates.lacks_security(own, built)
    built.sources.write_text(f"deb {line}\n")
    assert not updates.lacks_security(plan, built)
