using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

/// <summary>Finds the client certificate for a health check: in the given files, in the staging folder, or on a host.</summary>
internal sealed class HealthCredentials(
    EtcdClientIdentity client, string? caPath, string? certificatePath, string? keyPath, OperatorFiles files)
{
    public async Task<EtcdClientCredentials> ReadAsync(MemberWork work, ClusterHosts hosts, CancellationToken cancellationToken)
    {
        try
        {
            return ClientCertificateFiles.Read(
                work.StagingPath, work.Topology, work.Member, client, caPath, certificatePath, keyPath, files);
        }
        catch (EtcdCertificateException e) when (e.Id == EtcdError.ClientCertificateMissing && IsOnHosts(work))
        {
            string? only = client == EtcdClientIdentity.Healthcheck ? null : KubeadmCertificates.ApiServerClientName;
            return await HostCredentials.RequireAsync(
                hosts, work.Topology, StagedMember.ReadCa(new(work.StagingPath)), e, cancellationToken, only);
        }
    }

    // Import-EtcdCluster stages the members' certificates but not their keys, and a fresh clone has no staging folder at all.
    private bool IsOnHosts(MemberWork work)
    {
        var folder = new StagingFolder(work.StagingPath);
        bool namesFiles = caPath is not null || certificatePath is not null || keyPath is not null;
        bool hasNoStagedKeys = !folder.Files.Exists(folder.CaCertificatePath) || folder.KeysWereRemoved(work.Member);
        return !namesFiles && (client == EtcdClientIdentity.Healthcheck || hasNoStagedKeys);
    }
}
