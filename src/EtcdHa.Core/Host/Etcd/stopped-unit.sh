# shellcheck shell=sh
# "describe_unit UNIT" prints the command line, variables and configuration file of an etcd service that is not running.
# StoppedService.cs reads the output. Needs the functions of ServiceSettings.cs.

show() { systemctl show -p "$1" -- "$unit" | sed 's/^[^=]*=//'; }
words() { show ExecStart | sed 's/.* argv\[\]=//; s/ ; .*//' | tr ' ' '\n'; }
variables() {
    show Environment | tr ' ' '\n'
    show EnvironmentFiles | while read -r file _; do regular_text "$file"; echo; done
}
describe_unit() {
    unit=$1
    printf 'stopped-unit|%s\n' "$unit"
    printf 'stopped-words-%s|%s\n' "$unit" "$(words | encoded)"
    printf 'stopped-variables-%s|%s\n' "$unit" "$(variables | sed -n '/^"*ETCD_/p' | encoded)"
    config=$({ words; variables; } | tr -d '"' | config_file)
    [ -z "$config" ] || printf 'stopped-config-%s|%s\n' "$unit" "$(regular_text "$config" | encoded)"
}
