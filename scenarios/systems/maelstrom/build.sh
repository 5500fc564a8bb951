#!/bin/sh
# Writes a file for `wavetank --system` that names a Maelstrom node. Its program must stay where it is:
#     scenarios/systems/maelstrom/build.sh FILE PROGRAM [ARGUMENTS]
# WAVETANK_FIRST_NODE=n0 or n1 sets the name of the first node. Otherwise a trial finds out which one works.
set -eu
first=${WAVETANK_FIRST_NODE:-}
case $first in
'' | n0 | n1) ;;
*) echo "WAVETANK_FIRST_NODE is '$first', but must be n0 or n1" >&2; exit 1 ;;
esac
file=$1
program=$(command -v "$2") || { echo "$2 is no program" >&2; exit 1; }
case $program in
*/shims/*) program=$2 ;; # The script of a version manager starts other processes, which a node cannot.
*) program=$(realpath -s "$program") ;;
esac
shift 2

# Quotes a word for a shell.
quoted() { printf "'%s' " "$(printf %s "$1" | sed "s/'/'\\\\''/g")"; }
# Quotes a text for Protobuf.
text() { printf '"%s"' "$(printf %s "$1" | sed 's/[\\"]/\\&/g')"; }
# Lets the node read a folder, or a file if the folder is one that the node has itself.
allow() {
    case $1 in
    /usr | /usr/* | /bin | /sbin | /) ;;
    /tmp | /data | /app) [ -z "${2:-}" ] || allow "$2" ;;
    /*) [ ! -e "$1" ] || printf '    read: %s\n' "$(text "$1")" ;;
    esac
}

{
    echo 'story: "A node for Maelstrom."'
    echo "executable {"
    printf '    command: %s\n' "$(text "$(for word in "$program" "$@"; do quoted "$word"; done)")"
    printf '    client: "maelstrom%s"\n' "${first:+:$first}"
    for word in "$program" "$@"; do
        # A word may also be NAME=PATH, or a list of paths.
        printf '%s\n' "${word#*=}" | tr : '\n' | while read -r path; do
            folder=$path
            [ -d "$path" ] || folder=$(dirname -- "$path")
            allow "${folder%/bin}" "$path"
        done
    done | sort -u
    echo "}"
} >"$file"
