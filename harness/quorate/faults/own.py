"""A user's own fault in a file, so that a process without pytest can lift it."""

import sys
from importlib.util import module_from_spec, spec_from_file_location
from typing import get_args

from pydantic import BaseModel, JsonValue, TypeAdapter

from quorate.errors import LabError, first_line
from quorate.faults.catalogue import AnyFault
from quorate.faults.fault import Fault, as_json
from quorate.progress import reporter
from quorate.target.target import Target


class OwnFault(BaseModel):
    """A user's fault as stored: where its class is, and its fields. Only `lift` runs its code."""

    name: str
    defined_in: str
    module: str
    class_name: str
    import_path: list[str]
    values: dict[str, JsonValue]

    def lift(self, target: Target) -> None:
        """Import the fault's file, and lift it."""
        try:
            reader = TypeAdapter(self._import_class())
            fault = reader.validate_python(self.values, context={"plan": target.plan})
        except Exception as error:  # noqa: BLE001  the user's file may raise anything
            way_out = "fix it, then type `quorate fault lift --all`"
            raise LabError(f"{self.defined_in}: {first_line(error)}; {way_out}") from None
        fault.lift(target)

    def _import_class(self) -> type[Fault]:
        """Import the user's file, and return the fault's class."""
        sys.path[:0] = [folder for folder in self.import_path if folder not in sys.path]
        spec = spec_from_file_location(self.module, self.defined_in)
        assert spec
        assert spec.loader
        module = sys.modules[self.module] = module_from_spec(spec)
        spec.loader.exec_module(module)
        fault_class: type[Fault] = getattr(module, self.class_name)
        return fault_class


def stored_form(fault: Fault) -> dict[str, JsonValue]:
    """Return a fault as JSON: a shipped one for `read_fault`, any other as an `OwnFault`."""
    kind, form = type(fault), as_json(fault)
    if kind in get_args(AnyFault):
        return form
    module = sys.modules.get(kind.__module__)
    file = getattr(module, "__file__", None)
    if not file or kind.__module__ == "__main__" or vars(module).get(kind.__name__) is not kind:
        reporter.say(f"{fault.name} may outlast a killed run; define it at the top of a test file")
        return form
    return OwnFault(
        name=fault.name,
        defined_in=file,
        module=kind.__module__,
        class_name=kind.__name__,
        import_path=[*map(str, sys.path)],
        values=form,
    ).model_dump()
