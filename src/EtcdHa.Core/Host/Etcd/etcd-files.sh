# shellcheck shell=sh
# "config_of FILE" prints only selected settings of an etcd configuration file, because the others may be secret.
# "same_file A B" uses -ef, which was not in POSIX before 2024, but which dash, bash and BusyBox have always supported.

# shellcheck disable=SC3013
same_file() { [ "$1" -ef "$2" ]; }
config_of() {
    settings='name|data-dir|wal-dir|listen-peer-urls|listen-client-urls|initial-advertise-peer-urls|initial-cluster'
    settings="$settings|quota-backend-bytes|advertise-client-urls|initial-cluster-token|listen-metrics-urls"
    text=$(regular_text "$1" | tr -d '\000')
    lines() { printf '%s\n' "$text"; }
    {
        for prefix in client: peer:peer-; do
            lines | sed -n -E "/^${prefix%:*}-transport-security/,/^[a-z]/s/^ +((cert|key|trusted-ca)-file *:)/${prefix#*:}\1/p"
        done
        lines | grep -E "^[\"' ]*($settings)[\"']* *:" || :
        lines | sed -n "s/^[^#]*force-new-cluster[\"']* *:[\"' ]*\([A-Za-z0-9]*\).*/force-new-cluster: \1/p"
    } 2>/dev/null | tr '\n' '\037'
}
