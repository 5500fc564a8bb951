"""The parts of tools/lint: which files it checks, and with which linters."""
