#!/bin/sh
# rust.sh WAVETANK: the threads of Rust run in virtual time, and cause no warning.
set -eu
if ! command -v rustc > /dev/null; then
    echo "rustc is not installed"
    exit 77
fi
here=$(dirname "$0")
folder=$(mktemp -d)
trap 'rm -r "$folder"' EXIT
rustc --edition 2021 --crate-type cdylib "$here/calls.rs" -o "$folder/libcalls.so"
"$1" run "$here/calls.textproto" --system "$folder/libcalls.so" --seeds 1..20 --jobs 1 \
    --check-determinism 2> "$folder/errors"
if grep warning: "$folder/errors"; then exit 1; fi
