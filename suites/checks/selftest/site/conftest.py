"""crmsh takes half a second to start, so it parses each statement only once."""

import pytest
from quorate.site import tools

PARSED = {}


@pytest.fixture(autouse=True)
def _remembering_crmsh(monkeypatch):
    real = tools.crmsh

    def crmsh(statements):
        if new := [one for one in statements if one not in PARSED]:
            PARSED.update(zip(new, real(new), strict=True))
        return [PARSED[one] for one in statements]

    monkeypatch.setattr(tools, "crmsh", crmsh)
