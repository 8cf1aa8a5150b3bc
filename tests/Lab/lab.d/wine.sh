# shellcheck shell=bash
# The Windows build of PowerShell under Wine. Everything is unpacked into the cache, so nothing is installed on this machine.

WINE_PACKAGES=wine,wine64,libgnutls30t64,libfreetype6,libfontconfig1,dash,coreutils,base-files
WINE_POWERSHELL=7.6.10
WINE_DOTNET=10.0.15

wine_dir() { echo "$LAB_HOME/wine-$(hash_of lab.d/wine.sh "$LAB_SUITE")"; }

fetch_wine() {
    [ "$(uname -m)" = x86_64 ] || die "Wine needs an x86-64 machine"
    take_lock
    if [ ! -d "$(wine_dir)" ]; then
        install_tools mmdebstrap:mmdebstrap script:bsdutils
        need_debian
        export MIRROR KEYRING LAB_HOME
        ensure_layer wine "$(wine_dir)"
    fi
    touch "$(wine_dir)"
}

build_wine() {
    local options=$1.apt zlib=$1/usr/lib/x86_64-linux-gnu/wine/x86_64-windows/zlib1.dll
    machine_apt_options >"$options"
    mmdebstrap --quiet --variant=extract --mode=root --format=directory --keyring="$KEYRING" --include="$WINE_PACKAGES" \
        --aptopt="$options" "$LAB_SUITE" "$1" "$MIRROR"
    rm -f "$options"

    # The package's own script does not run. It would mark zlib1.dll as a part of Wine, and kernel32.dll does not load without that.
    cp "$1/usr/x86_64-w64-mingw32/lib/zlib1.dll" "$zlib"
    { printf 'Wine builtin DLL' && head -c 16 /dev/zero; } | dd of="$zlib" bs=1 seek=64 conv=notrunc status=none
    echo 'root:x:0:0::/root:/bin/sh' >"$1/etc/passwd"
    echo 'root:x:0:' >"$1/etc/group"
    echo '127.0.0.1 localhost workstation' >"$1/etc/hosts"
    mkdir -p "$1/work"
    add_windows_powershell "$1/opt"

    mount_for_chroot "$1"
    in_wine_root "$1" sh -c '/usr/lib/wine/wine64 wineboot --init && /usr/lib/wine/wineserver64 --wait' >"$1/wineboot.log" 2>&1 ||
        die "wineboot failed: $(tail -n 5 "$1/wineboot.log")"
}

add_windows_powershell() { # DIRECTORY
    local packages=$1/packages framework from to
    (cd "$LAB_DIR" && dotnet package download --output "$packages" --verbosity quiet "PowerShell@$WINE_POWERSHELL" \
        Microsoft.{NETCore,WindowsDesktop}.App.Runtime.win-x64@"$WINE_DOTNET")
    mv "$packages/powershell/$WINE_POWERSHELL/tools/net10.0/any/win" "$1/pwsh"
    for framework in Microsoft.{NETCore,WindowsDesktop}.App; do
        from=$packages/${framework,,}.runtime.win-x64/$WINE_DOTNET/runtimes/win-x64 to=$1/dotnet/shared/$framework/$WINE_DOTNET
        mkdir -p "$to"
        mv "$from"/native/* "$from"/lib/net10.0/* "$to"
    done
    install -D -t "$1/dotnet/host/fxr/$WINE_DOTNET" "$1/dotnet/shared/Microsoft.NETCore.App/$WINE_DOTNET/hostfxr.dll"
    rm -rf "$packages"
}

in_wine_root() { # ROOT COMMAND…
    env -i PATH=/usr/sbin:/usr/bin HOME=/root LANG=C.UTF-8 TERM=dumb WINEDEBUG=-all WINEDLLOVERRIDES=mshtml= \
        DOTNET_ROOT='Z:\opt\dotnet' POWERSHELL_TELEMETRY_OPTOUT=1 POWERSHELL_UPDATECHECK=Off chroot "$@"
}

# Every process and mount of the run is in namespaces that end with it.
verb_wine() {
    if [ $# -ne 1 ] || [ ! -f "$1" ]; then die "lab wine: which script?"; fi
    [ -d "$(wine_dir)" ] || die "Wine is not in the cache; run 'lab fetch wine' outside the lab's network"
    verb_exec unshare --mount --propagation slave --pid --uts --fork --kill-child --mount-proc \
        bash "$LAB_DIR/lab" __launch wine "$(realpath "$1")"
}

launch_wine() { # SCRIPT
    local scratch=$LAB_STATE/wine
    mkdir -p "$scratch"
    mount -t tmpfs tmpfs "$scratch"
    mkdir "$scratch"/{upper,work,root}
    mount -t overlay overlay -o "lowerdir=$(wine_dir),upperdir=$scratch/upper,workdir=$scratch/work" "$scratch/root"
    mount_for_chroot "$scratch/root"
    mount --bind "$(dirname "$1")" "$scratch/root/work"
    echo workstation >/proc/sys/kernel/hostname

    # Without a terminal, pwsh.exe exits with 0 and runs nothing. `script` provides a terminal.
    export -f in_wine_root
    # shellcheck disable=SC2016  # the shell of `script` expands the variables
    SHELL=$BASH ROOT=$scratch/root FILE=$(basename "$1") script --quiet --return --command \
        'in_wine_root "$ROOT" env -C /work /usr/lib/wine/wine64 /opt/pwsh/pwsh.exe -NoProfile -NonInteractive -File "$FILE"' /dev/null
}
