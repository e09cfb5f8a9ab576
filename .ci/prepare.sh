# Checks the host's privileges and installs the programs that the checks need. Changes nothing if they are present.

# The tests keep their programs in the same directory, which all checkouts share.
program_cache=${XDG_CACHE_HOME:-$HOME/.cache}/kavka

fail() {
  printf '%s\n' "$@" >&2
  exit 1
}

# require_privilege ACTION TESTS COMMAND…: fails if the command does.
require_privilege() {
  local output
  output=$("${@:3}" 2>&1) && return
  fail "Cannot $1: $output" "Needed by: $2." \
    'Run this script as root. Start a container with --privileged --volume /dev:/dev.'
}

# install_programs PROGRAM:PACKAGE…: installs the Debian package of each missing program or shared library.
install_programs() {
  local entry libraries missing=()
  libraries=$(/sbin/ldconfig --print-cache)
  for entry in "$@"; do
    command -v "${entry%:*}" >/dev/null || [[ $libraries == *"${entry%:*} ("* ]] || missing+=("${entry#*:}")
  done
  ((${#missing[@]} > 0)) || return 0
  if ((EUID != 0)) || ! command -v apt-get >/dev/null; then
    fail "Cannot install packages without root and apt-get. Install the equivalents of: ${missing[*]}"
  fi
  echo "── installing ${missing[*]}"
  local apt=(env DEBIAN_FRONTEND=noninteractive flock /var/lib/dpkg apt-get -qq -o DPkg::Lock::Timeout=300)
  "${apt[@]}" update
  "${apt[@]}" install --yes --no-install-recommends "${missing[@]}" >/dev/null
}

# The tests get MinIO from conda-forge with micromamba, which Debian does not package. If the host has none, this
# downloads the official release. MICROMAMBA_URL selects a mirror of that file.
install_micromamba() {
  local release=https://github.com/mamba-org/micromamba-releases/releases/download/2.9.0-0/micromamba-linux-64
  local sha256=366cd9cd8be14df1ab8ed50352a82111082a36686b2d389fdb79a92c3fafb3e3
  local url=${MICROMAMBA_URL:-$release} file=$program_cache/bin/micromamba
  export PATH=$PATH:${file%/*}
  command -v micromamba >/dev/null && return
  [[ $(uname -m) == x86_64 ]] || fail "Cannot download micromamba for $(uname -m). Install it on the PATH."
  install_programs curl:curl
  echo '── installing micromamba'
  curl --fail --silent --show-error --location --retry 3 --create-dirs --output "$file.partial" "$url" ||
    fail "Failed to download $url. Install micromamba on the PATH, or set MICROMAMBA_URL to a mirror."
  sha256sum --check --status <<<"$sha256  $file.partial" || fail "Checksum mismatch in $url: expected SHA-256 $sha256."
  chmod +x "$file.partial"
  mv "$file.partial" "$file"
}

# install_from_conda PACKAGE=VERSION: puts the programs of a conda-forge package on the PATH. Debian's are too old.
install_from_conda() {
  local prefix=$program_cache/${1/=/-}
  if [[ ! -e $prefix/installed ]]; then
    install_micromamba
    echo "── installing $1"
    rm -rf "$prefix"
    micromamba create --quiet --yes --prefix "$prefix" --override-channels --channel conda-forge "$1"
    touch "$prefix/installed"
  fi
  export PATH=$prefix/bin:$PATH
}

install_java() {
  [[ $(javac --version 2>/dev/null) =~ ^javac\ ([0-9]+) ]] && ((BASH_REMATCH[1] >= 25)) && return
  install_from_conda openjdk=25
  export JAVA_HOME=$program_cache/openjdk-25/lib/jvm
}

install_python() {
  local version
  version=$(<.python-version)
  "python$version" -c 'import venv, ensurepip' 2>/dev/null || install_from_conda "python=$version"
}

# Go 1.21 and later download the release that GOTOOLCHAIN names.
install_go() {
  local minor=0
  [[ $(go version 2>/dev/null) =~ go1\.([0-9]+) ]] && minor=${BASH_REMATCH[1]}
  ((minor >= 27)) && return
  ((minor >= 21)) || install_from_conda go-nocgo=1.26.3
  export GOTOOLCHAIN=go1.27.5
  go version >/dev/null || fail "Failed to download $GOTOOLCHAIN. Install Go 1.27 or later on the PATH."
}
