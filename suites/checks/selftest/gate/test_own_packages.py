"""Versions, folders and apt sources, with the real apt and a server on loopback."""

import shutil
import subprocess
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from threading import Thread

import pytest
from quorate.changes.change import load_change
from quorate.errors import InputError, LabError
from quorate.lab.images import apt, debian
from quorate.lab.images.upgrade import download
from quorate.lab.images.wanted import Wanted, differences
from quorate.plan.load import load
from quorate.plan.sources import PackageSource, digest_of_sources, wrong_sources

from suites.checks.selftest.gate.company import company, twin_of

pytestmark = pytest.mark.programs
SIGN = """set -e
export GNUPGHOME=$(mktemp -d)
trap 'gpgconf --kill all; rm -r $GNUPGHOME' EXIT
for key in other vendor; do
  gpg -q --batch --passphrase '' --quick-generate-key $key ed25519
  gpg --armor --export $key > ../$key.asc
  gpg --export $key > ../$key.gpg
done
printf 'Date: %s\\nValid-Until: %s\\nSHA256:\\n %s %s Packages\\n' \\
  "$(date -Rud -9days)" "$(date -Rud "$0")" \\
  $(sha256sum < Packages | cut -c -64) $(wc -c < Packages) | gpg -u vendor --clearsign > InRelease
"""
STATUS = "Package: tool\nStatus: install ok installed\nArchitecture: all\nVersion: 2.0\n"


def archive(folder, *versions):
    """Build a tool and its library in each version."""
    for name, version in ((name, version) for name in ("tool", "libtool1") for version in versions):
        (control := folder.parent / "source" / "DEBIAN").mkdir(parents=True, exist_ok=True)
        needs = f"Depends: libtool1 (= {version})\n" * (name == "tool")
        fields = f"Package: {name}\nVersion: {version}\nArchitecture: all\n{needs}"
        (control / "control").write_text(f"{fields}Maintainer: none\nDescription: none\n")
        folder.mkdir(exist_ok=True)
        subprocess.run(["dpkg-deb", "-b", control.parent, folder], check=True, capture_output=True)
    return folder


@pytest.fixture
def fetch(tmp_path):
    """Download for a node that has version 2.0, from an archive with 1.0 to 3.0."""
    debian.index(own := archive(tmp_path / "debian", "1.0", "2.0", "3.0"))
    return partial(download, tmp_path / "my lab", f"deb [trusted=yes] copy:{own} ./", STATUS)


def test_an_older_version_comes_with_its_own_libraries(fetch):
    assert sorted(fetch(["tool=1.0"])) == ["libtool1=1.0", "tool=1.0"]
    with pytest.raises(LabError, match=r"Version '9\.9' for 'tool' was not found"):
        fetch(["tool=9.9"])


def test_the_packages_of_a_folder_win_over_newer_ones(fetch, tmp_path):
    folder = archive(tmp_path / "my debs", "2.5")
    (tmp_path / "own.yml").write_text("title: t\nsources: {own: {folder: my debs}}\n")
    sources = load_change(str(tmp_path / "own.yml")).sources
    digest = digest_of_sources(sources)
    assert sorted(fetch([*apt.in_folders(sources)], own=sources)) == ["libtool1=2.5", "tool=2.5"]
    assert {file.suffix for file in folder.iterdir()} == {".deb"}
    archive(folder, "2.6")
    assert digest_of_sources(sources) != digest


def test_a_patched_rebuild_of_the_same_version_is_taken_and_not_kept(fetch, tmp_path):
    def fetched(**own):
        assert "tool=2.0" in fetch(["tool=2.0"], action=["install", "--reinstall"], own=own)
        return (tmp_path / "my lab/archives/tool_2.0_all.deb").read_bytes()

    debians = fetched()
    patched = debians.replace(b"100644", b"100640", 1)  # apt tells only other sizes apart
    (tmp_path / "tool.deb").write_bytes(patched)
    assert fetched(own=PackageSource(folder=str(tmp_path))) == patched != debians
    assert fetched() == debians


@pytest.mark.parametrize(("ends", "options"), [("1day", ""), ("-1day", "[check-valid-until=no] ")])
def test_an_apt_source_is_trusted_only_with_its_key(fetch, tmp_path, ends, options):
    debian.index(vendor := archive(tmp_path / "vendor", "4.0"))
    subprocess.run(["sh", "-c", SIGN, ends], cwd=vendor, check=True, capture_output=True)
    handler = partial(SimpleHTTPRequestHandler, directory=vendor)
    with ThreadingHTTPServer(("127.0.0.1", 0), handler) as server:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()

        def source(key):
            line = f"deb {options}http://127.0.0.1:{server.server_port}/ ./"
            return {"vendor": PackageSource(apt=line, key=str(tmp_path / key))}

        with pytest.raises(LabError, match="their keys right"):
            fetch(["tool"], own=source("other.asc"))
        for key in ("vendor.asc", "vendor.gpg"):
            shutil.rmtree(tmp_path / "my lab")
            assert not [*wrong_sources(source(key))]
            assert "tool=4.0" in fetch(["tool"], own=source(key))
        server.shutdown()


@pytest.mark.parametrize(
    ("source", "why"),
    [
        ("{folder: nowhere}", "no .deb file in"),
        ("{apt: 'https://me:secret@example.com/debian trixie main'}", "a URL without a login"),
        ("{apt: 'https://example.com/debian trixie main'}", "key: missing"),
        ("{apt: 'deb [signed-by=/k.gpg] https://example.com a main'}", "leave out the brackets"),
        ("{apt: '[ trusted=yes ] https://example.com a main'}", "leave out the brackets"),
        ("{apt: 'https://example.com a main', key: plan.yml}", "this is no public key"),
        ("{}", "write `folder`, or `apt` and `key`"),
    ],
)
def test_a_wrong_source_is_refused_before_anything_is_built(tmp_path, source, why):
    (file := tmp_path / "plan.yml").write_text(f"version: 1\nsources: {{own: {source}}}\n")
    with pytest.raises(InputError, match=why) as refusal:
        load(file)
    assert "secret" not in str(refusal.value)


@pytest.fixture(scope="module")
def twin(tmp_path_factory):
    packages = "pacemaker 2.1.5-1+deb12u1\ncorosync 3.1.7-1\n"
    outputs = [
        ("east/running/packages.out", "", packages),
        ("east/running/kernels.out", "", "running 6.1.0-30-amd64\n"),
        ("west/running/packages.out", "", packages.replace("3.1.7-1", "3.1.7-2")),
    ]
    return twin_of(company(tmp_path_factory.mktemp("asked") / "files", {"mail": 4}, *outputs))


def test_a_twin_begins_with_the_collected_kernel_and_versions(twin, tmp_path):
    plan = load(twin)
    wanted = Wanted.by(plan)
    assert plan.release == "bookworm"
    assert "corosync 3.1.7-2 on west" in " ".join(plan.twin.left_out)
    assert not wanted.kernels
    assert [part.split()[-1] for part in wanted.hooks[0].split("||")] == [
        "linux-image-6.1.0-30-amd64",
        "linux-image-amd64",
    ]
    with wanted.configured(tmp_path / "apt") as etc:
        assert "Pin: version 3.1.7-1\n" in (etc / "preferences.d/quorate").read_text()


def test_the_collected_kernel_comes_from_a_folder_that_has_it(twin, tmp_path):
    (control := tmp_path / "source" / "DEBIAN").mkdir(parents=True, mode=0o755)
    kernel = "linux-image-6.1.0-30-amd64"
    (control / "control").write_text(f"Package: {kernel}\nVersion: 1\nArchitecture: all\n")
    subprocess.run(["dpkg-deb", "-b", control.parent, tmp_path], check=True, capture_output=True)
    wanted = Wanted.by(load(twin, settings=[f"sources.own.folder={tmp_path}"]))
    assert (wanted.kernels, wanted.hooks) == ([kernel], [])


def test_each_version_that_the_archive_lacks_is_named(twin):
    has = {"linux-image-6.1.0-50-amd64": "6.1.176-1", "pacemaker": "2.1.5-1+deb12u1"}
    assert [*differences(load(twin), has | {"corosync": "3.1.7-1+deb12u2"})] == [
        f"your nodes have linux-image-6.1.0-30-amd64, the lab has {next(iter(has))} 6.1.176-1",
        "your nodes have corosync 3.1.7-1, the lab has corosync 3.1.7-1+deb12u2",
    ]


def test_a_version_of_the_plan_wins_and_must_be_in_the_archive(twin):
    stated = ["packages.data.linux-image-amd64=6.1.176-1", "packages.data.corosync=3.1.7-9"]
    wanted = Wanted.by(load(twin, settings=stated))
    assert (wanted.kernels, [*wanted.collected]) == (["linux-image-amd64"], ["pacemaker"])
    with pytest.raises(LabError, match=r"no source has corosync 3\.1\.7-9; write 3\.1\.7-1, or"):
        wanted.check({"corosync": "3.1.7-1"})


@pytest.mark.parametrize(
    ("packages", "kernel"),
    [
        ("module: '*'", "linux-image-6.12.1+deb13-cloud-amd64"),
        ("module: '*', linux-image-amd64: '*'", "linux-image-amd64"),
        ("jq: '*'", "linux-image-cloud-amd64"),
    ],
)
def test_a_module_in_a_folder_brings_its_kernel(tmp_path, packages, kernel):
    (control := tmp_path / "source" / "DEBIAN").mkdir(parents=True, mode=0o755)
    (control / "control").write_text(
        "Package: module\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: none\n"
        "Depends: linux-image-6.12.1+deb13-cloud-amd64, kmod (>= 1)\n"
    )
    subprocess.run(["dpkg-deb", "-b", control.parent, tmp_path], check=True, capture_output=True)
    profile = tmp_path / "own.yml"
    profile.write_text(f"sources: {{own: {{folder: .}}}}\npackages: {{data: {{{packages}}}}}\n")
    assert Wanted.by(load(profiles=[str(profile)])).kernels == [kernel]
