using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>The settings with which the kubelet runs, or with which systemd starts it, whoever has written them.</summary>
/// <param name="Endpoint">The container runtime's endpoint; null for the kubelet's default.</param>
/// <param name="DriverFile">The configuration file; null if a flag sets the cgroup driver.</param>
internal sealed record KubeletInUse(string CgroupDriver, string? Endpoint, string? DriverFile)
{
    // A crashing kubelet has no process, so its flags come from the unit and the files of its variables.
    private const string Script = """
        property kubelet.service MainPID
        words=$({ tr '\000' ' ' < "/proc/${value:-0}/cmdline"; } 2>/dev/null) || words=
        if [ -z "$words" ]; then
            property kubelet.service ExecStart; words=$values
            case $words in *'$'*)
                property kubelet.service Environment; words="$values $words"
                for name in EnvironmentFile EnvironmentFiles; do
                    property kubelet.service "$name"
                    for word in $values; do case $word in /*) words="$words $(grep -hv '^ *#' "$word" 2>/dev/null || :)" ;; esac; done
                done
            esac
        fi
        set -f
        previous= config=
        for word in $(printf '%s' "$words" | tr "=\"'" '   '); do
            case $previous in
                --config) config=$word ;;
                --cgroup-driver | --container-runtime-endpoint) printf 'kubelet-flag|%s|%s\n' "$previous" "$word" ;;
                --pod-manifest-path) echo 'kubelet-flag|manifests|' ;;
            esac
            previous=$word
        done
        if [ -n "$config" ] && [ -r "$config" ]; then
            printf 'kubelet-file|%s\n' "$config"
            sed -nE "s/^(cgroupDriver|containerRuntimeEndpoint): *[\"']?([^\"' ]*).*/kubelet-field|\1|\2/p" "$config"
        elif [ -n "$config" ]; then
            printf 'kubelet-file-missing|%s\n' "$config"
        fi
        """;

    /// <summary>The result is null if the kubelet has no configuration, or if the configuration could not be read.</summary>
    public static HostQuery<KubeletInUse?> Query { get; } = new(Script.ReplaceLineEndings("\n"), Read)
    {
        Units = [MemberSteps.KubeletUnit],
        Steps = [new UnitStep(MemberSteps.KubeletUnit, [], "")],
    };

    /// <summary>Returns the configuration file that the kubelet is started with, if that file does not exist.</summary>
    public static string? MissingFile(HostAnswer answer) => answer.Value("kubelet-file-missing");

    private static KubeletInUse? Read(HostAnswer answer)
    {
        string? Last(string row, string name) => answer.Rows(row, 2).LastOrDefault(r => r[0] == name && r[1].Length > 0)?[1];

        string? file = answer.Value("kubelet-file");
        if (MissingFile(answer) is not null || (file is null && !answer.Rows("kubelet-flag", 2).Any()))
        {
            return null;
        }

        // A flag overrides the file, and cgroupfs is the kubelet's own default.
        string? flag = Last("kubelet-flag", "--cgroup-driver");
        string driver = flag ?? Last("kubelet-field", "cgroupDriver") ?? "cgroupfs";
        string? endpoint = Last("kubelet-flag", "--container-runtime-endpoint") ?? Last("kubelet-field", "containerRuntimeEndpoint");
        return driver is "systemd" or "cgroupfs" ? new(driver, endpoint, flag is null ? file : null) : null;
    }
}
