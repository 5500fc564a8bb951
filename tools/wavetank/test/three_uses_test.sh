#!/usr/bin/env bash
# The last screen of tools/quickstart is short and true, and only the planted bug may fail in it.
#   usage, at the top of the repository: three_uses_test.sh WAVETANK CORRECT_LIBRARY LIBRARY_WITH_A_BUG
set -euo pipefail
# shellcheck source=tools/lib.sh
source tools/lib.sh
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT

tools/wavetank/three_uses "$1" "$3" "$work" | tee "$work/screen"
[[ $(grep -Eo '^(PASS|FAIL|UNKNOWN) ' "$work/screen" | xargs) == "PASS FAIL PASS" ]] || die "other verdicts"
[[ $(wc -l <"$work/screen") -le 30 ]] || die "this is more than one screen"
[[ -s $(grep -o '^.*/failure\.html' "$work/screen") ]] || die "the page is missing"
code=0
again=$(bash -c "$(grep -E ' --seed [0-9]+' "$work/screen")") || code=$?
[[ $code == 1 && $again == FAIL* ]] || die "the command does not repeat the failure: $again"

if tools/wavetank/three_uses "$1" "$2" "$work"; then die "it succeeds although no bug was found"; fi
if tools/wavetank/three_uses false "$3" "$work"; then die "it succeeds although the scenarios fail"; fi
