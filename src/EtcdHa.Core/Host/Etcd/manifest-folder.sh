# shellcheck shell=sh disable=SC2154
# Lists the files in the static pod folder $manifests other than etcd's $manifest. ManifestFolder.cs reads the output.

peer_port() { regular_text "$1" | sed -n 's/.*--listen-peer-urls=.*:\([0-9]*\).*/\1/p'; }
set --
for file in "$manifests"/*; do
    [ "${file##*/}" != etcd.yaml ] || continue
    if [ -L "$file" ] || { [ -e "$file" ] && [ ! -d "$file" ]; }; then set -- "$@" "$file"; fi
done
if [ $# -gt 0 ]; then
    printf 'foreign|%s\n' "$@"
    port=$(peer_port "$manifest")
    grep -lE '^  name: "?etcd"?$|component: "?etcd"?$' "$@" | head -n 5 | while IFS= read -r file; do
        # A pod with another name and another port is a second etcd, such as one for Kubernetes' events.
        grep -qE '^  name: "?etcd"?$' "$file" || [ -z "$port" ] || [ "$port" = "$(peer_port "$file")" ] || continue
        printf 'foreign-etcd|%s|%s\n' "$(regular_text "$file" | base64 -w0)" "$file"
        [ -L "$file" ] || [ "$(readlink -f "$manifest")" != "$(readlink -f "$file")" ] || echo "linked|$file"
    done
fi
echo 'folder|'
