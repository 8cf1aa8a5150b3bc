# shellcheck shell=sh disable=SC2154
# Prints the versions of the kernel, the system and the runtime, and the digest of $image. Needs the function answer.

if read -r kernel 2>/dev/null </proc/sys/kernel/osrelease; then printf 'about-kernel|%s\n' "$kernel"; fi
for file in /etc/os-release /usr/lib/os-release; do
    [ -r "$file" ] || continue
    while IFS='=' read -r name value; do
        if [ "$name" = PRETTY_NAME ]; then printf 'about-system|%s\n' "$value"; fi
    done <"$file"
    break
done
{ answer crictl version || :; } | while read -r name value; do
    if [ "$name" = RuntimeVersion: ]; then printf 'about-runtime|%s\n' "$value"; fi
done
{ answer crictl inspecti --quiet --output table "$image" || :; } | while read -r name value; do
    if [ "$name" = ID: ]; then printf 'about-digest|sha256:%s\n' "${value#sha256:}"; fi
done
