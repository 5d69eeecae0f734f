"""The start of quorate-safe."""

from quorate.programs.safe.cli import main

try:
    main()
except KeyboardInterrupt:
    raise SystemExit(130) from None
