#!/bin/sh
# Runs in the emulated host, with the arguments of `quorate test`.
export HOME=/root TERM=dumb PYTHONUNBUFFERED=1 PATH="/srv/venv/bin:$PATH"

# Fails unless `auto` chooses $2 when the module of KVM has nested=$1.
chooses() {
    modprobe --remove kvm_amd && modprobe kvm_amd nested="$1" && python -c '
import pathlib, sys
from quorate.lab import accel, state
from quorate.lab.images.image import built
labs = state.State(pathlib.Path(".lab").resolve())
sys.exit(accel.choose("auto", labs, built(labs, "node")) != sys.argv[1])' "$2"
}

dmesg -n 3 # only errors of the kernel on this console, which carries the output
cd /srv/quorate && mkdir reports && pip install --no-index --no-deps --no-compile ./*.whl &&
    chooses 0 tcg && chooses 1 kvm && quorate test "$@"
status=$?
[ $status = 0 ] || quorate doctor --report
cp quorate-doctor.txt reports 2> /dev/null
echo "kvm-proof: exit status $status"
