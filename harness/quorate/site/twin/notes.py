"""What a twin has of the user's, what stands for something else, and what is left out."""

from collections.abc import Callable

from quorate.text import named


class Topics:
    """Sentences, each with the names that it holds for."""

    def __init__(self) -> None:
        self._names: dict[str, list[str]] = {}

    def add(self, text: str, *names: str) -> None:
        """Add the sentence `text`, or more `names` to that sentence."""
        self._names.setdefault(text, []).extend(names)

    def remove(self, text: str, name: str) -> None:
        """Take `name` from the sentence `text`. With its last name, the sentence goes."""
        self._names[text] = [other for other in self._names.get(text, ()) if other != name]
        if not self._names[text]:
            del self._names[text]

    def add_further(self, other: Topics, condition: str) -> None:
        """Add the sentences and names that only `other` has, with `condition` in brackets."""
        for text, names in other._names.items():
            new = [name for name in names if name not in self._names.get(text, ())]
            if new or text not in self._names:
                self.add(f"{text} ({condition})", *new)

    def lines(self, hide: Callable[[str], str], most: int = 10_000) -> list[str]:
        """Return each sentence with at most `most` of its names, which `hide` masks."""
        return [
            f"{text}: {hide(named([*dict.fromkeys(names)], most))}" if names else text
            for text, names in self._names.items()
        ]


class Notes:
    """All that the user is told about a twin. Words from the user's files go into the names."""

    def __init__(self) -> None:
        self.own, self.replaced, self.left_out = Topics(), Topics(), Topics()

    def add_further(self, other: Notes, condition: str) -> None:
        """Add the notes that only `other` has, with `condition` in brackets after each."""
        for name, topics in vars(self).items():
            topics.add_further(vars(other)[name], condition)
