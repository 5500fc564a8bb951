#!/usr/bin/env bash
# Usage: help_has_all_options.sh PROGRAM...
# Each command of these programs has all of its options in its --help=all, and no others.
set -euo pipefail

code=0
for program in "$@"; do
    for command in $("$program" --complete ""); do
        help=$("$program" "$command" --help=all)
        options=$("$program" --complete "$command" --)
        for option in $options; do
            [[ $option == --help || $help =~ ${option}[^a-z-] ]] && continue
            echo "the help of '$program $command' lacks $option"
            code=1
        done
        while read -r option; do
            grep -qxe "$option" <<<"$options" && continue
            echo "the help of '$program $command' lists $option, which is not one of its options"
            code=1
        done < <(sed -n 's/^  \(--[a-z-]*\)\( [^ ]*\)\?  .*/\1/p' <<<"$help")
    done
done
exit $code
