#!/bin/sh
# Runs the Python of this machine that Quorate needs: PYTHON, one on the PATH, or else one of uv.
# Usage: python.sh ARGUMENTS...
unset VIRTUAL_ENV
fits='import sys; sys.exit(sys.version_info < (3, 15))'
IFS=:
for name in ${PYTHON:-python3} python3.15; do
    for folder in $PATH; do
        case $name in */*) python=$name ;; *) python=$folder/$name ;; esac
        # An activated .venv is about to be replaced, or it enters the tree.
        [ -x "$python" ] && ! [ "${python%/*}" -ef .venv/bin ] || continue
        "$python" -IS -c "$fits" 2>/dev/null && exec "$python" -IS "$@"
    done
done
# uv does not always put its Python on the PATH.
python=$(uv python find --no-project --system --no-python-downloads '>=3.15' 2>/dev/null) &&
    exec "$python" -IS "$@"
echo "quorate: this needs Python 3.15 or newer; install it, as with \`uv python install 3.15\`," \
    "or name it in PYTHON" >&2
exit 1
