"""The parts of tools/reach, and the rules for the explanations of tools/mutants."""
