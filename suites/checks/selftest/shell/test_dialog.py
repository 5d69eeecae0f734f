"""A dialog asks one command again and again."""

import threading
from datetime import timedelta
from types import SimpleNamespace

import pytest
from paramiko.ssh_exception import SSHException
from quorate.target.shell import Unreachable

from suites.checks.selftest.shell.connection import ALPHA


class FakeChannel:
    """A channel whose command answers each line with the next of its answers."""

    def __init__(self, answers, *, refuses=None):
        self.answers, self.refuses = answers, refuses
        self.command, self.asked, self.closed = "", 0, False

    def exec_command(self, command):
        if self.refuses:
            raise self.refuses
        self.command = command

    def sendall(self, _):
        self.asked += 1

    def makefile(self, _):
        return SimpleNamespace(readline=lambda: self.answers.pop(0))

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.closed = True


def over(channel, shell, monkeypatch):
    """The shell reaches its nodes over that channel."""
    transport = SimpleNamespace(open_session=lambda: channel, close=lambda: None)
    connection = SimpleNamespace(transport=transport)
    monkeypatch.setattr(shell, "_connected", lambda _: connection)


def test_a_dialog_asks_one_command_again_and_again(shell, monkeypatch):
    channel = FakeChannel(["1\n", "2\n"])
    over(channel, shell, monkeypatch)
    with shell.dialog(ALPHA, "answer", deadline=timedelta(seconds=3)) as ask:
        assert [ask(), ask()] == ["1", "2"]
    assert (channel.command, channel.asked) == ("answer", 2)
    assert channel.closed


@pytest.mark.parametrize("answers", [[""], ["cut sho"]], ids=["ended", "ended in the middle"])
def test_a_dialog_that_ends_leaves_the_node_unreachable(shell, monkeypatch, answers):
    over(FakeChannel(answers), shell, monkeypatch)
    with (
        pytest.raises(Unreachable, match=r"^alpha: `answer` does not answer \(it has ended\)$"),
        shell.dialog(ALPHA, "answer") as ask,
    ):
        ask()


def test_a_dialog_that_cannot_begin_leaves_the_node_unreachable(shell, monkeypatch):
    over(FakeChannel([], refuses=SSHException()), shell, monkeypatch)
    with (
        pytest.raises(Unreachable, match=r"^alpha: `answer` does not answer \(SSHException\)$"),
        shell.dialog(ALPHA, "answer"),
    ):
        pass


def test_an_answer_that_is_late_leaves_the_node_unreachable(shell, monkeypatch):
    channel, closed = FakeChannel([]), threading.Event()
    channel.makefile = lambda _: SimpleNamespace(readline=lambda: closed.wait() and "")
    over(channel, shell, monkeypatch)
    shell._connected(ALPHA).transport.close = closed.set
    with (
        pytest.raises(Unreachable, match="does not answer"),
        shell.dialog(ALPHA, "answer", deadline=timedelta(seconds=0.05)) as ask,
    ):
        ask()
