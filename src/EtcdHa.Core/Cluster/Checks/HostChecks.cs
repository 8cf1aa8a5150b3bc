using EtcdHa.Core.Host.PrintedCommands;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>The list of host checks. Each check says where it applies.</summary>
internal static class HostChecks
{
    private static readonly IHostCheck[] All =
    [
        new ShellCheck(), new SystemdCheck(), new AddressCheck(), new SwapCheck(), new NodeCheck(), new InotifyCheck(), new KubeletCheck(),
        new KubeadmCheck(), new RuntimeCheck(), new PortCheck(), new DiskSpaceCheck(), new WritablePathCheck(), new SecurityModuleCheck(),
        new DataDirectoryCheck(), new DataAccessCheck(), new CertificatesCheck(), new ManifestCheck(), new SourceAddressCheck(),
    ];

    public static IEnumerable<IApiServerCheck> ForApiServer => All.OfType<IApiServerCheck>();

    public static IEnumerable<IHostCheck> ForPreflight(CheckSubject subject)
        => All.Where(check => check.AppliesTo(subject.Kind) && check.RunsInPreflight(subject.Options));

    /// <param name="isSuspect">Whether the member is not healthy.</param>
    public static IEnumerable<IHostCheck> ForCauseSearch(HostKind kind, bool isSuspect)
        => All.Where(check => check.AppliesTo(kind) && check.RunsInCauseSearch(kind, isSuspect));
}
