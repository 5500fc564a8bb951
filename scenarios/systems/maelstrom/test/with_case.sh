#!/bin/sh
# Runs a command for which the program node_under_test is one case of demanding.py.
#     with_case.sh CASE COMMAND...
set -eu
here=$(cd "$(dirname "$0")" && pwd)
folder=$(mktemp -d)
trap 'rm -rf "$folder"' EXIT
printf '#!/bin/sh\nexec "%s/demanding.py" %s\n' "$here" "$1" >"$folder/node_under_test"
chmod +x "$folder/node_under_test"
shift
PATH=$folder:$PATH "$@"
