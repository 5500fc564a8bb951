#!/bin/bash
# crate.sh CMAKE BUILD_FOLDER: the installed crate has each export of the header, and safe code cannot misuse it.
set -euo pipefail
here=$(realpath "$(dirname "$0")")
command -v cargo >/dev/null || { echo "skipped: needs cargo" && exit 77; }
# shellcheck source=tools/wavetank/test/expect.sh
source "$here/../../../../tools/wavetank/test/expect.sh"
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
ulimit -c 0

"$1" --install "$2/scenarios/systems/kits" --prefix "$work/my prefix" >/dev/null
cp "$here"/exports/* .
sed -i 's|"\.\./\.\."|"my prefix/share/wavetank/kits/rust"|' Cargo.toml
[[ $(cargo --version | cut -d. -f2) -lt 85 ]] || sed -i 's/^edition = .*/edition = "2024"/' Cargo.toml
program=cargo
ends 0 build --offline --target-dir target && is_silent_on warning
cc -I "$2/library/include" host.c -L target/debug -lexports "-Wl,-rpath,$work/target/debug" -o host

program=./host
ends 0
ends 134 thread && says 'a Host is used'
ends 134 'old host' && says 'a Host is used'
ends 1 'low version' && says 'needs a newer wavetank'
ends 134 panic && says 'on purpose'

# rejects ERROR CODE
rejects() {
    echo "use wavetank::*; $2" >lib.rs
    program=cargo ends 101 build --offline --target-dir target && says "$1"
}
begin='fn start(_: Host) -> Self { todo!() } fn state(&self) -> State { todo!() }'
rejects 'cannot be shared' "struct A(Store); export! { impl ThreadedServer for A { $begin } }"
rejects 'not a member of trait' "struct A; export! { impl Server for A { $begin fn look() {} } }"
rejects 'cannot be known' 'pub fn f(mut a: Store, mut b: Journal) { std::mem::swap(&mut *a, &mut *b) }'
rejects 'cannot borrow' 'pub fn f(mut a: Store) -> u8 { let b = a.entry(1); a.truncate(1); b.data[0] }'
rejects 'cannot find|not found' 'pub fn f() -> &'"'static"' [u8] { wavetank::Bytes::of(&vec![1]).get() }'
