#!/bin/sh
# Installs Wavetank in a CI job that runs as root on Debian 12 with micromamba. Copy it to ci/install.sh.
# It builds the commit WAVETANK_VERSION of the git repository WAVETANK_SOURCE, or downloads
# WAVETANK_PACKAGE if that is set. The package stays in .wavetank, which the workflow caches.
set -eu
export DEBIAN_FRONTEND=noninteractive
package=$PWD/.wavetank/${WAVETANK_VERSION:?set it in the variables of the repository}.deb
apt-get update
if [ ! -f "$package" ]; then
    apt-get install -y --no-install-recommends ca-certificates curl git
    work=$(mktemp -d)
    if [ -n "${WAVETANK_PACKAGE:-}" ]; then
        curl --fail --location --output "$work/wavetank.deb" "$WAVETANK_PACKAGE"
    else
        git clone "${WAVETANK_SOURCE:?set it in the variables of the repository}" "$work"
        git -C "$work" checkout "$WAVETANK_VERSION"
        grep -v '^#' "$work/tools/packages" | xargs apt-get install -y --no-install-recommends
        bash "$work/tools/dependencies/toolchain" /usr/local g++ cmake
        cmake -S "$work" --preset release
        cmake --build "$work/build/release" --target wavetank wavetank_library --parallel "$(nproc)"
        (cd "$work/build/release" && cpack && mv wavetank_*.deb "$work/wavetank.deb")
    fi
    rm -rf .wavetank && mkdir .wavetank && mv "$work/wavetank.deb" "$package"
fi
# Add the compiler that your Raft needs to this line.
apt-get install -y "$package" g++ make
bash /usr/share/doc/wavetank/tools/dependencies/toolchain /usr/local g++ cmake
