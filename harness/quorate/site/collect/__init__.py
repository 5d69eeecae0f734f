"""`quorate collect`: fetches the files and the state of running nodes."""
