#!/bin/sh
# Installs the kit, moves it, and uses it without the sources. Also tries versions of Go that the kit does not know.
#     installed_test.sh WAVETANK BUILD_FOLDER_OF_THE_KIT
set -eu
wavetank=$1
here=$(cd "$(dirname "$0")" && pwd)
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
fail() {
    echo "error: $*" >&2
    exit 1
}
cmake -DCMAKE_INSTALL_PREFIX="$work/first" -P "$2/cmake_install.cmake" >/dev/null
cd "$work"
mv first "my prefix"
build="$work/my prefix/bin/wavetank_build_go"
mkdir mine other
cp "$here/repeat_test/main.go" mine
printf 'module example.org/mine\n\ngo 1.19\n' >mine/go.mod

for version in 'go1.21.13 linux/amd64' 'go1.99.0 linux/amd64' 'go1.260 linux/amd64' 'go1.26.3 linux/arm64' ''; do
    printf '#!/bin/sh\n[ -n "%s" ] && echo go version "%s"\n' "$version" "$version" >other/go
    chmod +x other/go
    if WAVETANK_GO='' PATH=$work/other:$PATH "$build" mine mine.so 2>said; then fail "'$version' is accepted"; fi
    if ! grep -qF "is ${version:-not found}" said || ! grep -q 'micromamba create' said || ! grep -qe --exec said; then
        fail "for '$version', build.sh says: $(cat said)"
    fi
done

"$build" mine mine.so
"$here/repeat_test/run.sh" "$wavetank" ./mine.so
