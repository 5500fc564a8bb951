"""The code of bench/figures. `parts` measures, `results` reads, `sections` and `page` write."""
