using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>The settings with which the kubelet runs, or with which systemd starts it, whoever has written them.</summary>
/// <param name="Endpoint">The container runtime's endpoint; null for the kubelet's default.</param>
/// <param name="DriverFile">The configuration file; null if a flag sets the cgroup driver.</param>
internal sealed record KubeletInUse(string CgroupDriver, string? Endpoint, string? DriverFile)
{
    private static string Script => ShellScript.Load("kubelet-settings.sh");

    /// <summary>The result is null if the kubelet has no configuration, or if the configuration could not be read.</summary>
    public static HostQuery<KubeletInUse?> Query { get; } = new(Script.ReplaceLineEndings("\n"), Read)
    {
        Units = [MemberItems.KubeletUnit],
        Items = [new UnitItem(MemberItems.KubeletUnit, [], "")],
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
