#!/bin/sh
# Builds a Go package as a library for `wavetank --system`:
#     scenarios/systems/go/build.sh FOLDER LIBRARY.so [more options of go build]
# It uses the Go that $WAVETANK_GO names, or else the `go` of the PATH.
# Without a go.mod, packages come from $GOPATH, and from Debian's /usr/share/gocode.
set -eu
kit=$(dirname "$(realpath "$0")")
if [ $# -lt 2 ]; then
    echo "usage: $0 FOLDER LIBRARY.so [more options of go build]" >&2
    [ "${1:-}" = --help ] || exit 64
    exit 0
fi
folder=$1
library=$(realpath -m "$2")
shift 2
[ -d "$folder" ] || { echo "error: $folder is no folder" >&2; exit 64; }
# shellcheck source=scenarios/systems/go/prepare.sh
. "$kit/prepare.sh"
choose_go
export CGO_ENABLED=1
# Go's cache sees only the headers in a package's folder, and only an installed kit has this one there.
header=$kit/../../../core/system/wavetank_system.h
if [ -e "$header" ]; then
    CGO_CPPFLAGS="$(go env CGO_CPPFLAGS) -DWT_HEADER_SUM=$(cksum <"$header" | cut -d' ' -f1)"
    export CGO_CPPFLAGS
fi
overlay=$(mktemp -d)
trap 'rm -rf "$overlay"' EXIT
prepare_build "$overlay" "$folder"
# With netgo, no C code looks up names. A file of an adapter may ask for the tag wavetank.
tags=faketime,netgo,wavetank
if grep -q '^func (.*) Entry(' ./*.go; then tags=$tags,entry; fi
if grep -q '^func (.*) Order(' ./*.go; then tags=$tags,order; fi
if grep -q '^func (.*) Operate(.*wavetank\.Operation)' ./*.go; then tags=$tags,operation; fi
# Go uses only the last option -tags, so that one also has the user's.
previous=
for option in "$@"; do
    case $previous$option in -tags=* | --tags=*) tags=$tags,$(echo "${option#*=}" | tr ' ' ,) ;; esac
    previous=
    case $option in -tags | --tags) previous=-tags= ;; esac
done
(cd "$kit" && GO111MODULE=off GOFLAGS=-trimpath=false go build -o "$overlay/globals" ./globals)
"$overlay/globals" "$overlay" "$kit" "$@" -tags "$tags" 2>"$overlay/errors" || build_failed "$overlay/errors"
go build -buildmode=c-shared -overlay "$overlay/overlay.json" -ldflags=-w \
    -o "$library" "$@" -tags "$tags" . 2>"$overlay/errors" || build_failed "$overlay/errors"
cat "$overlay/errors" >&2
