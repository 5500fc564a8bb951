# Chooses a Go, and prepares `go build` for virtual time. Source this file from a script that has `set -eu`, and the
# folder of this file in $kit.
# shellcheck shell=sh

# The versions for which overlay/ has changes. Another one might compile and still not repeat its runs.
known_go='1.19 and 1.22 to 1.26'
is_known_go() {
    case $1 in
    'go version go1.19'[.\ ]*linux/amd64 | 'go version go1.2'[2-6][.\ ]*linux/amd64) ;;
    *) return 1 ;;
    esac
}

tell_how_to_get_go() {
    cat >&2 <<END
The kit works with Go $known_go, on Linux (amd64). Install one, and name it in WAVETANK_GO:
    micromamba create -y -p ~/go1.26 -c conda-forge go=1.26
    export WAVETANK_GO=~/go1.26/bin/go
An archive from https://go.dev/dl works, too.
END
}

# Puts the chosen Go first on the PATH, and sets go_minor: 26 for Go 1.26.
choose_go() {
    # Otherwise Go would download the version that a go.mod asks for, and use its runtime unchanged.
    export GOTOOLCHAIN=local
    go=${WAVETANK_GO:-go}
    version=$("$go" version 2>/dev/null) || version=
    if ! is_known_go "$version"; then
        problem="\`$go\` is ${version#go version }"
        [ -n "$version" ] || problem="\`$go\` is not found or does not run"
        echo "error: $problem." >&2
        tell_how_to_get_go
        echo "With any Go, you can build your server as a program, and test it with \`wavetank run --exec\`." >&2
        exit 1
    fi
    go_minor=${version#go version go1.}
    go_minor=${go_minor%%[!0-9]*}
    WAVETANK_GO=$("$go" env GOROOT)/bin/go
    PATH=${WAVETANK_GO%/go}:$PATH
    export WAVETANK_GO
    # conda-forge's Go asks for conda's C compiler, which is a package of its own. Its variant "nocgo" names /dev/null.
    compiler=$(go env CC)
    [ -x "$(command -v "${compiler%% *}")" ] || export CC=cc
}

# prepare_build OVERLAY FOLDER: writes OVERLAY/overlay.json, enters FOLDER, and sets Go's variables.
prepare_build() {
    adapt=newer
    [ "$go_minor" -ne 19 ] || adapt=older
    (
        cd "${kit:?}" || exit
        # The user's options are for the library. -trimpath would hide from `overlay` where Go is.
        export GO111MODULE=off GOFLAGS=-trimpath=false
        go run ./overlay "$1" && go build -o "$1/adapt" "./$adapt"
    ) || exit
    cd "$2" || exit
    if [ "$(go env GOMOD)" = /dev/null ] || [ -z "$(go env GOMOD)" ]; then
        GO111MODULE=off
        GOPATH=$kit:$(go env GOPATH):/usr/share/gocode
        export GO111MODULE GOPATH
    fi
    options=$("$1/adapt" "$1" "$kit/src") || build_failed ""
    GOFLAGS="$(go env GOFLAGS) $options"
    export GOFLAGS
}

# Ends the script after an error of Go. Says what to do if the module is written for a later version.
# A build without modules names its go.mod in WAVETANK_GO_MOD. The argument is a file with the errors, or empty.
build_failed() {
    if [ -n "${1:-}" ]; then
        cat "$1" >&2
        # What a later language or standard library has.
        grep -Eq 'requires go|requires Go|GOROOT|not in std|undefined: [a-z0-9]+[.]|cannot range|infer|does not match|\(type [*]?[a-z0-9]+[.].* has no field' "$1" || exit 1
    fi
    wanted=$(sed -n 's/^go \(1\.[0-9.]*\).*/\1/p' "${WAVETANK_GO_MOD:-$(go env GOMOD)}" 2>/dev/null) || wanted=
    present=${version#go version go}
    present=${present%%[!0-9.]*}
    if ! printf '%s\n' "$wanted" "$present" | sort -CV; then
        echo "This was Go $present, and go.mod asks for Go $wanted. Take a newer Go, or lower the version in go.mod." >&2
        tell_how_to_get_go
    fi
    exit 1
}
