using System.Security.Cryptography;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Import;

/// <summary>An entry of the member list, with its host.</summary>
/// <param name="Via">The member whose SSH settings should reach the host.</param>
/// <param name="Host">Null if the host is down, or no longer has the member.</param>
internal sealed record FoundMember(EtcdClusterMember Entry, EtcdMember Via, ObservedHost? Host);

/// <summary>The topology of an existing cluster, with the certificates for its staging folder.</summary>
/// <param name="Hosts">The members' hosts that could be inspected.</param>
internal sealed record ImportedCluster(
    EtcdTopology Topology, ImportedCertificates Certificates, IReadOnlyList<string> Warnings, IReadOnlyList<ObservedHost> Hosts);

/// <summary>
/// Reads the topology of an existing cluster from its hosts, and changes nothing. It chooses the cluster, reads the member list, and
/// inspects each member's host. A refresh starts from all hosts of an outdated topology, and an import starts from one host. Both work
/// without a quorum, and with hosts that are down.
/// </summary>
/// <param name="context">Its topology is the one that the operator supplied. An import starts from the first member.</param>
internal sealed class ClusterImporter(ClusterContext context, IEtcdHealthClient etcd, bool isRefresh)
{
    private static readonly TimeSpan KeyTime = TimeSpan.FromSeconds(10);

    /// <summary>For a refresh, the UID or ID of the cluster to follow, if EtcdHa cannot confirm that it is the topology's.</summary>
    public string? SourceCluster { get; init; }

    /// <summary>For an import, the Kubernetes version to put in the topology; null to derive it from the manifests.</summary>
    public string? KubernetesVersion { get; init; }

    /// <returns>Null if an import could not inspect a host that is up. The host's error has then been reported.</returns>
    /// <exception cref="EtcdHostException">The host at which an import starts has no etcd that can be imported.</exception>
    /// <exception cref="EtcdClusterException"><c>EtcdMemberListFailed</c>, <c>RefreshClusterNotFound</c>.</exception>
    /// <exception cref="EtcdCertificateException"><c>HostClientCertificateNotFound</c>.</exception>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>, <c>StagingFolderNotEmpty</c>.</exception>
    /// <exception cref="EtcdTopologyException">The cluster has settings that a topology cannot express.</exception>
    public async Task<ImportedCluster?> ObserveAsync(CancellationToken cancellationToken) => isRefresh
        ? await new ClusterRefresher(context, etcd, SourceCluster).ObserveAsync(cancellationToken)
        : await new FirstImport(context, etcd, KubernetesVersion).ObserveAsync(cancellationToken);

    /// <summary>Reads the CA key from the first host that has it. The caller must zero the returned bytes.</summary>
    /// <exception cref="EtcdCertificateException"><c>HostCaKeyNotFound</c>.</exception>
    public async Task<byte[]> ReadCaKeyAsync(ImportedCluster found, CancellationToken cancellationToken)
    {
        foreach (ObservedHost host in found.Hosts)
        {
            HostSession session = await context.Hosts.OpenAsync(host.Via, cancellationToken);
            RemoteOutput answer = await session.RunAsync(
                "read the CA's key", $"cat {PosixShell.Quote(host.CaKeyPath)}\n", KeyTime, cancellationToken, repeatable: true);
            byte[] key = answer.ExitCode == 0 ? answer.Output.ToArray() : [];
            if (key.Length > 0 && CertificateChecks.IsKeyOf(found.Certificates.CaPem, CertificateKey.FromPem(key)))
            {
                return key;
            }

            CryptographicOperations.ZeroMemory(key);
        }

        throw new EtcdCertificateException(EtcdError.HostCaKeyNotFound, found.Hosts[0].CaKeyPath);
    }
}
