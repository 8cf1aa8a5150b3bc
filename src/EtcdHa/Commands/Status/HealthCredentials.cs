using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Staging;

namespace EtcdHa.Commands;

public sealed partial class TestEtcdClusterHealthCommand
{
    private async Task<EtcdClientCredentials> CredentialsAsync(MemberWork work, ClusterHosts hosts, CancellationToken cancellationToken)
    {
        try
        {
            return ClientCertificateFiles.Read(
                work.StagingPath, work.Topology, work.Member, Client, _files.Ca, _files.Certificate, _files.Key);
        }
        catch (EtcdCertificateException e) when (e.Id == EtcdError.ClientCertificateMissing && IsOnHosts(work))
        {
            string? only = Client == EtcdClientIdentity.Healthcheck ? null : KubeadmCertificates.ApiServerClientName;
            if (await HostCredentials.FindAsync(hosts, work.Topology, cancellationToken, only) is { } found)
            {
                return found;
            }

            throw;
        }
    }

    // Import-EtcdCluster stages the members' certificates but not their keys, so the client key must be read from a host.
    private bool IsOnHosts(MemberWork work)
    {
        var folder = new StagingFolder(work.StagingPath);
        return _files == default && folder.Files.Exists(folder.CaCertificatePath)
            && (Client == EtcdClientIdentity.Healthcheck || folder.KeysWereRemoved(work.Member));
    }
}
