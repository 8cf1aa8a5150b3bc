using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Host.Files;

namespace EtcdHa.Core.Features.Uninstall;

/// <summary>A host with the files that the removal of its member would move aside.</summary>
internal sealed record RemovableHost : HostFacts
{
    public RemovableHost(HostFacts host, IReadOnlyList<string> files)
        : base(host) => Files = files;

    /// <summary>Those of the member's <see cref="RemovalPaths"/> that exist.</summary>
    public IReadOnlyList<string> Files { get; }
}
