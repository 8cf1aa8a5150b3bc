# shellcheck shell=bash
# Installs the programs that the lab needs on this machine, with apt and the machine's own sources.

# install_tools PROGRAM:PACKAGE…: installs the missing programs. Without apt, the error lists them.
install_tools() {
    local missing=() pair
    for pair in "$@"; do
        command -v "${pair%%:*}" >/dev/null || missing+=("${pair##*:}")
    done
    [ ${#missing[@]} -gt 0 ] || return 0
    command -v apt-get >/dev/null || die "missing: ${missing[*]}, and no apt-get to install them with"
    say "installing ${missing[*]}"
    apt_install "${missing[@]}" && return
    say "refreshing the package lists"
    quietly apt-get -o DPkg::Lock::Timeout=300 update
    apt_install "${missing[@]}" || die "apt-get could not install ${missing[*]}; see $LAB_HOME/apt.log"
}

# The login shells that users of real hosts have, and the programs that tests compare with. A failed installation is not an error, because
# tests skip themselves without their program. sshd is for the tests' temporary servers, so its service is not started.
TEST_TOOLS='fish:fish tcsh:tcsh zsh:zsh busybox:busybox sshd:openssh-server ssh-keygen:openssh-client openssl:openssl shellcheck:shellcheck
    zip:zip unzip:unzip zstd:zstd xz:xz-utils puttygen:putty-tools google-authenticator:libpam-google-authenticator'

install_test_tools() {
    # shellcheck disable=SC2086  # a list of words
    (RUNLEVEL=1 install_tools $TEST_TOOLS) || say "tests that need a missing program are skipped"
}

apt_install() {
    DEBIAN_FRONTEND=noninteractive quietly apt-get -o DPkg::Lock::Timeout=300 install -y --no-install-recommends "$@"
}

quietly() {
    "$@" 8>&- 9>&- </dev/null >>"$LAB_HOME/apt.log" 2>&1
}

# Prints the first mirror in the machine's apt sources that has a complete Debian suite. This works with both formats of sources.
debian_mirror() {
    # shellcheck disable=SC2016  # apt's own variables
    apt-get indextargets --format '$(REPO_URI) $(RELEASE) $(COMPONENT)' 'Created-By: Packages' 2>/dev/null |
        awk '$3 == "main" && $2 ~ /^(bookworm|trixie|forky|sid|stable|testing|unstable)$/ && !found++ { print $1 }'
}

debian_keyring() {
    local file
    for file in /usr/share/keyrings/debian-archive-keyring.{pgp,gpg}; do
        [ ! -e "$file" ] || { echo "$file"; return; }
    done
    return 1
}

# The lab's downloads use the machine's apt settings, such as proxies and date checks.
machine_apt_options() {
    apt-config dump | grep -E '^Acquire::(http|https|ftp|Check|Retries)' || true
}

# shellcheck disable=SC2034  # KEYRING is for base.sh and images.sh
# Sets MIRROR and KEYRING. Fails if the machine has no Debian mirror.
need_debian() {
    MIRROR=$(debian_mirror)
    [ -n "$MIRROR" ] || die "no Debian suite with component main in this machine's apt sources; the hosts are made from one"
    KEYRING=$(debian_keyring) || { apt_install debian-archive-keyring; KEYRING=$(debian_keyring); }
}

# Downloads packages of any suite to DIRECTORY/debs, and unpacks them in DIRECTORY/all. apt gets its own state, so the machine's sources and
# package lists do not change.
fetch_packages() { # SUITE DIRECTORY PACKAGE…
    local apt=$2/apt deb
    mkdir -p "$apt"/{lists/partial,archives/partial,etc,none} "$2/debs"
    machine_apt_options >"$apt/apt.conf"
    cat >>"$apt/apt.conf" <<CONF
Dir::State "$apt";
Dir::State::Lists "$apt/lists";
Dir::State::status "$apt/status";
Dir::Cache "$apt";
Dir::Etc "$apt/etc";
Dir::Etc::SourceList "$apt/sources.list";
Dir::Etc::Parts "$apt/none";
Dir::Etc::PreferencesParts "$apt/none";
APT::Sandbox::User "root";
APT::Architecture "$(dpkg --print-architecture)";
Acquire::Languages "none";
CONF
    : >"$apt/status"
    echo "deb [signed-by=$KEYRING] $MIRROR $1 main" >"$apt/sources.list"
    APT_CONFIG=$apt/apt.conf apt-get -qq update
    (cd "$2/debs" && APT_CONFIG=$apt/apt.conf apt-get -qq download "${@:3}")
    rm -rf "$apt"
    for deb in "$2"/debs/*.deb; do
        dpkg-deb --extract "$deb" "$2/all"
    done
}
