"""The base of all events, and the types that several events use."""

from typing import Literal

from pydantic import BaseModel, ConfigDict, Field

from quorate import lab_time

FORMAT: Literal[11] = 11
"""Version of the record format. A release with a new key or event raises it, because an older
reader would call the record damaged. Since 4, a test ends when its promise is kept (`Kept`)."""
FORMATS = (3, 4, 5, 6, 7, 8, 9, 10, FORMAT)
"""The formats that can be judged. A reader refuses any other."""
Access = Literal["reads", "writes"]
Moment = Literal["beginning", "end"]
Blame = Literal["cluster", "lab"]
Step = Literal["bites", "still bites", "ended", "lifted", "gone"]
"""A fault that ends with its victim's boot has ended when its victims were fenced for it."""


class Part(BaseModel):
    """A frozen part of an event. It accepts no unknown key, no NaN and no infinity."""

    model_config = ConfigDict(frozen=True, extra="forbid", allow_inf_nan=False)


class Event(Part):
    """Base of all events: something that happened at one moment."""

    at_s: float = Field(default_factory=lab_time.now_s, ge=0)
