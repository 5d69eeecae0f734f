"""The library compiles without warnings, and gives a program the time and the waits of the lab."""

import os
import subprocess
import sys

import pytest
from quorate import lab_time
from quorate.clock.library import COMPILE, SOURCE, build_library

PROGRAM = """
import ctypes, sys, time
libc = ctypes.CDLL(None)
def times(seconds):
    return (ctypes.c_long * 2)(int(seconds), int(seconds % 1 * 1e9))
def memory():
    return ctypes.create_string_buffer(64)
def on_condition(end_s):
    condition, mutex = memory(), memory()
    libc.pthread_mutex_lock(mutex)
    while not libc.pthread_cond_timedwait(condition, mutex, times(end_s)):
        pass
print(time.monotonic())
{wait}
print(time.monotonic())
"""
WAITS = {
    "ppoll": "libc.ppoll(None, 0, times(0.05), None)",
    "fortified ppoll": "libc['__ppoll_chk'](None, 0, times(0.05), None, 0)",
    "semaphore": "libc.sem_timedwait(memory(), times(time.time() + 0.05))",
    "condition by the date": "on_condition(time.time() + 0.05)",
    "condition by the uptime": "on_condition(time.monotonic() + 0.05)",
}


@pytest.fixture(scope="module")
def library(tmp_path_factory):
    return build_library(tmp_path_factory.mktemp("library"))


def preloaded(library, file, code):
    env = {**os.environ, "LD_PRELOAD": str(library), "QUORATE_CLOCK": str(file)}
    command = [sys.executable, "-c", code]
    return subprocess.run(command, env=env, capture_output=True, text=True, check=False)


def test_it_compiles_without_warnings(tmp_path):
    subprocess.run([*COMPILE, "-Werror", "-o", tmp_path / "library", SOURCE], check=True)


@pytest.mark.parametrize("wait", WAITS)
@pytest.mark.usefixtures("pacer")
def test_a_wait_lasts_its_time_on_the_clock_of_the_harness(library, file, wait):
    before_s = lab_time.now_s()
    done = preloaded(library, file, PROGRAM.format(wait=WAITS[wait]))
    began_s, ended_s = map(float, done.stdout.split())
    assert before_s <= began_s <= ended_s - 0.0499
    assert ended_s <= lab_time.now_s()


def test_without_a_pacer_no_time_passes(library, file, page):
    done = preloaded(library, file, PROGRAM.format(wait="libc.usleep(50_000)"))
    assert [*map(float, done.stdout.split())] == [pytest.approx(page.now_s(), abs=1e-8)] * 2


def test_without_a_page_the_program_does_not_run_in_real_time(library, tmp_path):
    done = preloaded(library, tmp_path / "missing", "print('ran')")
    assert (done.returncode, done.stdout) == (1, "")
    assert done.stderr.startswith("the lab's clock cannot be read")
