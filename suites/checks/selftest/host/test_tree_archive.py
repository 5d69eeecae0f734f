"""What the Debian tree takes from a mirror: only what a known key has signed."""

import ast
import hashlib
import io
import lzma
import shutil
import subprocess
import sys
import tarfile

import pytest
from quorate.host.tree import archive, build, signature
from quorate.host.tree.common import HERE, TreeError

from suites.checks.foreign.mirror import serving

DEB = b"the content of a package"
LIST = f"""\
Package: apt
Version: 1:3.0
Architecture: amd64
Pre-Depends: awk
Depends: base-passwd (>= 3.6.1) | adduser, perl:any
Filename: pool/apt.deb
Size: {len(DEB)}
SHA256: {hashlib.sha256(DEB).hexdigest()}

Package: adduser

Package: base-passwd

Package: perl
Depends: apt
"""
RELEASE = "dists/trixie/InRelease"
INDEX = f"dists/trixie/{archive.INDEX}"


@pytest.fixture(scope="module")
def gpg(tmp_path_factory):
    """Return a function that runs gpg, which has the keys `known` and `stranger`."""
    home = tmp_path_factory.mktemp("g")

    def run(*words, given=b""):
        command = ["gpg", "--homedir", home, "--batch", "--quiet", "--passphrase=", *words]
        return subprocess.run(command, input=given, capture_output=True, check=True).stdout

    for name in ("known", "stranger"):
        run("--quick-generate-key", name, "ed25519", "sign")
    yield run
    subprocess.run(["gpgconf", "--homedir", home, "--kill", "all"], check=True)


def release(gpg, *signers, codename="trixie"):
    index = lzma.compress(LIST.encode())
    line = f" {hashlib.sha256(index).hexdigest()} {len(index)} {archive.INDEX}"
    text = f"Codename: {codename}\nSHA256:\n{line}\n".encode()
    return gpg(*(f"--local-user={name}" for name in signers), "--clearsign", given=text)


@pytest.fixture(params=[name for name in ("gpgv", "sqv") if shutil.which(name)])
def files(request, gpg, tmp_path, monkeypatch):
    """The files of a mirror on loopback. This machine has one of the verifiers."""
    (tmp_path / "keys.asc").write_bytes(gpg("--armor", "--export", "known"))
    monkeypatch.setattr(signature, "KEYS", tmp_path / "keys.asc")
    found = {request.param: shutil.which(request.param)}
    monkeypatch.setattr(signature.shutil, "which", found.get)
    served = {RELEASE: release(gpg, "known"), INDEX: lzma.compress(LIST.encode())}
    with serving(served) as url:
        served["pool/apt.deb"] = DEB
        monkeypatch.setenv("QUORATE_MIRROR", url)
        monkeypatch.setenv("no_proxy", "127.0.0.1")
        yield served


def fetched(cache):
    return archive.fetch([archive.package_list(cache)["apt"]], cache)


def test_a_package_is_fetched_once_under_the_name_that_apt_gives_it(files, tmp_path):
    [file] = fetched(tmp_path)
    assert (file.name, file.read_bytes()) == ("apt_1%3a3.0_amd64.deb", DEB)
    del files["pool/apt.deb"], files[INDEX]
    assert fetched(tmp_path) == [file]


@pytest.mark.usefixtures("files")
def test_half_a_file_of_an_earlier_build_is_fetched_again(tmp_path):
    (tmp_path / "apt_1%3a3.0_amd64.deb").write_bytes(DEB[:5])
    assert fetched(tmp_path)[0].read_bytes() == DEB


def test_a_second_signature_by_a_later_key_does_no_harm(files, gpg, tmp_path):
    files[RELEASE] = release(gpg, "stranger", "known")
    assert fetched(tmp_path)


FORGERIES = {
    "another key": lambda gpg, _: release(gpg, "stranger"),
    "a changed text": lambda _, good: good.replace(b"SHA256:\n", b"SHA256:\n more\n"),
    "no signature": lambda _, good: good.partition(b"\n\n")[2].partition(b"-----")[0],
    "half of it": lambda _, good: good[:-120],
    "a login page": lambda *_: b"<html>Welcome to the hotel</html>",
    "nothing": lambda *_: b"",
}


@pytest.mark.parametrize("forgery", FORGERIES)
def test_a_list_without_a_good_signature_is_refused(files, gpg, tmp_path, forgery):
    files[RELEASE] = FORGERIES[forgery](gpg, files[RELEASE])
    with pytest.raises(TreeError, match=r"no good signature of Debian; .*QUORATE_MIRROR"):
        fetched(tmp_path)


def test_text_beside_the_signed_one_is_not_read(files, gpg):
    forged = b"Codename: forged\n"
    for message in (forged + files[RELEASE], files[RELEASE] + forged):
        assert "forged" not in (signature.signed_text(message) or "")
    both = release(gpg, "stranger", codename="forged") + files[RELEASE]
    assert "forged" not in (signature.signed_text(both) or "")


def test_the_signed_list_of_another_release_is_refused(files, gpg, tmp_path):
    files[RELEASE] = release(gpg, "known", codename="bookworm")
    with pytest.raises(TreeError, match="is not that of Debian 13"):
        fetched(tmp_path)


@pytest.mark.parametrize("path", [INDEX, "pool/apt.deb"])
def test_a_file_with_another_hash_is_refused_and_not_kept(files, tmp_path, path):
    files[path] = b"other"
    with pytest.raises(TreeError, match=f"{path} is not what Debian has signed"):
        fetched(tmp_path)
    assert b"other" not in [file.read_bytes() for file in tmp_path.iterdir()]


def test_a_file_that_the_mirror_lacks_is_named(files, tmp_path):
    del files[RELEASE]
    with pytest.raises(TreeError, match=r"InRelease cannot be fetched \(Not Found\); name another"):
        fetched(tmp_path)


@pytest.mark.usefixtures("files")
def test_a_proxy_is_used(tmp_path, monkeypatch):
    monkeypatch.setenv("http_proxy", archive.mirror())
    monkeypatch.setenv("QUORATE_MIRROR", "http://127.0.0.1:1")
    monkeypatch.setenv("no_proxy", "")
    assert fetched(tmp_path)


@pytest.mark.parametrize(
    "url", ["mirror.example", "http://me:hunter2@mirror.example", "http://a b"]
)
def test_a_mirror_that_is_no_plain_url_is_refused_without_being_quoted(monkeypatch, url):
    monkeypatch.setenv("QUORATE_MIRROR", url)
    with pytest.raises(TreeError, match=r"^QUORATE_MIRROR: write a URL") as refused:
        archive.mirror()
    assert url not in str(refused.value)


def test_without_a_verifier_nothing_is_believed(monkeypatch):
    monkeypatch.setenv("PATH", "")
    with pytest.raises(TreeError, match="install gpgv"):
        signature.signed_text(b"")


@pytest.mark.parametrize(("named", "login"), [([], "base-passwd"), (["adduser"], "adduser")])
@pytest.mark.usefixtures("files")
def test_of_two_packages_that_will_do_one_is_chosen(tmp_path, named, login):
    chosen = archive.with_needs(["apt", *named], archive.package_list(tmp_path))
    assert {one.fields["Package"] for one in chosen} == {"apt", "perl", login}


def test_the_shipped_keys_are_those_of_debian(gpg):
    listed = gpg("--with-colons", "--show-keys", signature.KEYS).decode().splitlines()
    assert [line.split(":")[9] for line in listed if line.startswith("uid")] == [
        "Debian Archive Automatic Signing Key (12/bookworm) <ftpmaster@debian.org>",
        "Debian Archive Automatic Signing Key (13/trixie) <ftpmaster@debian.org>",
        "Debian Stable Release Key (13/trixie) <debian-release@lists.debian.org>",
    ]
    assert len(signature.ARMOUR.findall(signature.KEYS.read_text())) == 3


def test_a_package_cannot_write_through_a_link_to_the_machine(tmp_path):
    link, data = tarfile.TarInfo("./run"), io.BytesIO()
    link.type, link.linkname = tarfile.SYMTYPE, str(tmp_path)
    with tarfile.open(fileobj=data, mode="w:xz") as members:
        members.addfile(link)
        members.addfile(tarfile.TarInfo("./run/file"))
    parts = {"debian-binary": b"2.0", "data.tar.xz": data.getvalue()}
    packed = (
        f"{n:48}{len(p):<10}`\n".encode() + p + b"\n" * (len(p) % 2) for n, p in parts.items()
    )
    (tmp_path / "one.deb").write_bytes(b"!<arch>\n" + b"".join(packed))
    with pytest.raises(TreeError, match="would lie outside"):
        build.unpack(tmp_path / "one.deb", tmp_path / "root")
    assert not (tmp_path / "file").exists()


@pytest.mark.parametrize("module", sorted(HERE.glob("*.py")), ids=lambda module: module.name)
def test_the_tree_needs_only_the_standard_library(module):
    nodes = [*ast.walk(ast.parse(module.read_text()))]
    names = [name.name for one in nodes if isinstance(one, ast.Import) for name in one.names]
    names += [one.module for one in nodes if isinstance(one, ast.ImportFrom) and not one.level]
    assert {name.partition(".")[0] for name in names} <= sys.stdlib_module_names
