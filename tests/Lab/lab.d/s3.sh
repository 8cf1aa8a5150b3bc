# shellcheck shell=bash
# rclone, and SeaweedFS as an S3 server, for the tests that copy backups to other storage.

fetch_s3() {
    mkdir -p "$LAB_HOME"
    [ -d "$LAB_HOME/conda/s3" ] || with_build_lock download_s3 "$LAB_HOME/conda/s3"
}

download_s3() { # DIRECTORY
    local conda
    [ ! -d "$1" ] || return 0
    conda=$(command -v micromamba || command -v conda) || die "neither micromamba nor conda is on the PATH"
    say "installing rclone and SeaweedFS from conda-forge"
    rm -rf "$1.partial"
    timeout 600 "$conda" create --yes --quiet --prefix "$1.partial" --override-channels --channel conda-forge --no-deps \
        rclone=1.73 seaweedfs=4.18 8>&- 9>&- </dev/null >>"$LAB_HOME/conda.log" 2>&1 ||
        die "${conda##*/} could not install rclone and SeaweedFS; see $LAB_HOME/conda.log"
    mv "$1.partial" "$1"
}
