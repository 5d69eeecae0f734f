"""What apt finds in a test. Name it before `administrator`, so that no client sees the download."""

import pytest


@pytest.fixture
def updates(package_archive):
    package_archive.offer_updates()
    return package_archive


@pytest.fixture
def debian_13(cluster, package_archive):
    if cluster.plan.release != "bookworm":
        pytest.skip("the upgrade needs --profile debian-12")
    package_archive.offer_release("trixie")
    return package_archive
