# shellcheck shell=sh
# A container's processes are children of the runtime, not of this shell. They are found by the folder that they see as /work.

# find_contained FOLDER sets $contained to their IDs. The host's own processes never count, even if the host's /work is that folder.
# shellcheck disable=SC3013
find_contained() {
    contained=
    for process in /proc/[0-9]*; do
        if [ ! "$process/root" -ef / ] && [ "$process/root/work" -ef "$1" ]; then contained="$contained ${process##*/}"; fi
    done
}

# stop_containers FOLDER kills them. podman can exit on a signal and leave its container running.
# shellcheck disable=SC2086
stop_containers() {
    for _ in 1 2 3 4 5 6 7 8 9 10; do
        find_contained "$1"
        [ -n "$contained" ] || break
        kill -KILL $contained 2>/dev/null || :
        sleep 0.5
    done
}
