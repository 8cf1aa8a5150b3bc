using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Spec.Releases;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Renews the certificates of a running cluster, member by member, without a restart.</summary>
/// <remarks>
/// <para>New keys and certificates are made in the staging folder and brought to the host together. etcd reads them anew for each
/// connection. Each result was seen: the member serves the new certificate, takes the new client, and every member that served before
/// still does. Only then the next one follows; after one that fails no other is touched.</para>
/// <para>It works when everything has expired, when files are missing, and after an earlier run was interrupted: run it again. Before
/// anything is touched every host is looked at, and refused where the staging folder's CA is not the one its etcd trusts, or where the
/// peer certificate would not name an address from which the host reaches the others.</para>
/// <para>Where a CA elsewhere signed the requests of New-EtcdCertificateRequest, it makes new keys and requests, and the hosts keep what
/// they have. Have the requests signed, take the answers with Import-EtcdCertificate, and run it again: then they are brought to the
/// hosts.</para>
/// <para>After the members, the topology's control plane hosts get the API servers' client certificate, and every member is queried from
/// each of them with it. A control plane host that cannot be reached is an error and does not stop the renewal on the other hosts. If the
/// topology lists no control plane hosts, a warning says that their certificate was not checked.</para>
/// </remarks>
/// <example>
/// <summary>Renew all certificates</summary>
/// <code>$topology | Update-EtcdCertificate</code>
/// <para>All four of every member; one row a certificate.</para>
/// </example>
/// <example>
/// <summary>Renew in time, every night</summary>
/// <code>Import-EtcdTopology ./etcd.yaml | Update-EtcdCertificate -Within 30d</code>
/// <para>Only what ends within 30 days or is not right; on most nights nothing.</para>
/// </example>
/// <example>
/// <summary>Add a name</summary>
/// <code>$topology | Update-EtcdCertificate -AddSan etcd.example.com</code>
/// <para>Clients can use the name at once.</para>
/// </example>
/// <example>
/// <summary>Renew only the API servers' client certificate</summary>
/// <code>$topology | Update-EtcdCertificate -Name apiserver-etcd-client</code>
/// <para>The API servers use their new certificate without a restart.</para>
/// </example>
[Cmdlet(VerbsData.Update, "EtcdCertificate", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdCertificateRenewal), typeof(EtcdCertificateRequest), typeof(EtcdEndpointHealth))]
public sealed class UpdateEtcdCertificateCommand : ClusterCommand
{
    /// <summary>Which certificates, as kubeadm names them. Default: all four.</summary>
    [Parameter, PSDefaultValue(Help = "all four")]
    [ValidateSet(
        KubeadmCertificates.ServerName, KubeadmCertificates.PeerName, KubeadmCertificates.HealthcheckClientName,
        KubeadmCertificates.ApiServerClientName)]
    public string[]? Name { get; set; }

    /// <summary>Renews only those that end within this time, such as 30d, and those that are not right.</summary>
    [Parameter, DurationTransformation, PSDefaultValue(Help = "all")]
    public TimeSpan? Within { get; set; }

    /// <summary>Addresses and DNS names that the members' server and peer certificates shall have beside those of the topology.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string[] AddSan { get; set; } = [];

    /// <summary>Another key algorithm for all leaf certificates, such as ECDSA-P256. The CA keeps its own.</summary>
    [Parameter, KeyAlgorithmTransformation, PSDefaultValue(Help = "the topology's")]
    public EtcdKeyAlgorithm? KeyAlgorithm { get; set; }

    /// <summary>Seconds that members have to serve again after each renewal.</summary>
    [Parameter, ValidateRange(1, 86400)]
    public int HealthTimeoutSec { get; set; } = 120;

    private protected override string Activity => "Renewing certificates";

    private protected override ChangeRequest ChangeOf(IReadOnlyList<EtcdMember> members)
        => new(ClusterOperation.RenewCertificates, members);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdTopology topology = Desired(cluster);
        EtcdMember[] members = [.. topology.Members.Where(m => cluster.Members.Any(chosen => chosen.Name == m.Name))];
        using CertificateRenewal renewal = cluster.Renewal(
            topology, TimeSpan.FromSeconds(HealthTimeoutSec), isTopologyNew: KeyAlgorithm is not null || AddSan.Length > 0);
        IReadOnlyList<MemberRenewal> found = await renewal.ObserveAsync(
            members, Name ?? KubeadmCertificates.LeafNames, Within, cluster.Events, cancellationToken);
        if (found.Count < members.Length)
        {
            return;
        }

        List<ClientRenewal> clients = [];
        try
        {
            IReadOnlyList<ClientRenewal> dueClients = await FindDueClientsAsync(cluster, topology, clients, cancellationToken);
            MemberRenewal[] due = [.. found.Where(r => r.Names.Count > 0)];
            IReadOnlyList<EtcdMember> chosen = await cluster.ChooseAsync(
                [.. due.Select(r => r.Member)], m => $"Renew {string.Join(", ", due.First(r => r.Member == m).Names)}");
            bool withClients = dueClients.Count > 0 && await cluster.Pipeline.ShouldProcessAsync(
                string.Join(", ", dueClients.Select(c => c.Session.HostName)), $"Renew {KubeadmCertificates.ApiServerClientName}");
            due = [.. due.Where(r => chosen.Contains(r.Member))];
            if (due.Length > 0 || withClients)
            {
                using StagingLock held = StagingLock.Take(cluster.StagingPath);
                Record(cluster);
                if (await RenewAsync(renewal, due, cluster, cancellationToken) && withClients)
                {
                    await RenewClientsAsync(dueClients, cluster, cancellationToken);
                }
            }
        }
        finally
        {
            foreach (ClientRenewal client in clients)
            {
                await client.DisposeAsync();
            }
        }
    }

    // Adds every connection to 'opened', for the caller to close.
    private async Task<IReadOnlyList<ClientRenewal>> FindDueClientsAsync(
        ClusterWork cluster, EtcdTopology topology, List<ClientRenewal> opened, CancellationToken cancellationToken)
    {
        if (Name?.Contains(KubeadmCertificates.ApiServerClientName, StringComparer.OrdinalIgnoreCase) == false)
        {
            return [];
        }

        if (topology.ControlPlaneHosts().Count == 0)
        {
            cluster.Pipeline.WriteWarning(ControlPlaneRules.NotListed);
        }

        List<ClientRenewal> due = [];
        foreach (EtcdSshTarget host in topology.ControlPlaneHosts())
        {
            await cluster.Pipeline.AttemptAsync(host, async () =>
            {
                ClientRenewal client = await cluster.ClientRenewalAsync(topology, host, ThisRun, cancellationToken);
                opened.Add(client);
                await client.ObserveAsync(cancellationToken);
                if (Within is not { } within || client.IsDue(within))
                {
                    due.Add(client);
                }
            });
        }

        return due;
    }

    // False when a member failed, or waits for what is to be signed elsewhere.
    private async Task<bool> RenewAsync(
        CertificateRenewal renewal, MemberRenewal[] due, ClusterWork cluster, CancellationToken cancellationToken)
    {
        MemberRenewal[] requested = [.. due.Where(r => r.Source == RenewalSource.Requests)];
        foreach (MemberRenewal one in requested)
        {
            cluster.Pipeline.WriteObjects(await renewal.RequestAsync(one, cancellationToken));
        }

        if (requested.Length > 0)
        {
            cluster.Pipeline.WriteWarning(
                "The CA's key is not in the staging folder: nothing changed on the hosts. Have the requests signed, take the certificates "
                + "with Import-EtcdCertificate, and run Update-EtcdCertificate again.");
        }

        MemberRenewal[] renewed = [.. due.Except(requested)];
        if (renewed.Length == 0)
        {
            return requested.Length == 0;
        }

        QuorumGuard quorumGuard = cluster.Begin(ThisRun).NewQuorumGuard();
        await quorumGuard.LockAsync([.. renewed.Select(r => r.Member)], cancellationToken);
        if (!await renewal.RenewAllAsync(renewed, cluster.Pipeline.WriteObject, cluster.Events, cancellationToken))
        {
            return false;
        }

        await cluster.Hosts.EndEarlierRunsAsync(cancellationToken);
        return requested.Length == 0;
    }

    private static async Task RenewClientsAsync(
        IReadOnlyList<ClientRenewal> clients, ClusterWork cluster, CancellationToken cancellationToken)
    {
        IPipeline pipeline = cluster.Pipeline;
        foreach (ClientRenewal client in clients)
        {
            EtcdMember member = cluster.ClientMemberFor(client.Session);
            await pipeline.AttemptAsync(member, async () =>
            {
                (EtcdCertificateRenewal renewed, IReadOnlyList<EtcdEndpointHealth> answers) =
                    await client.RenewAsync(member, cancellationToken);
                pipeline.WriteObject(renewed);
                pipeline.WriteObjects(answers);
                client.RequireServed(answers);
            });
        }
    }

    private EtcdTopology Desired(ClusterWork cluster)
    {
        EtcdTopology topology = cluster.Topology;
        if (KeyAlgorithm is { } algorithm)
        {
            topology = cluster.Members.Count == topology.Members.Count && Name is null && Within is null
                ? topology.WithKeyAlgorithm(algorithm)
                : throw new EtcdTopologyException(EtcdError.KeyAlgorithmOfAll, algorithm.KubeadmName()) { Subject = algorithm };
        }

        return AddSan.Length == 0 ? topology : topology.WithSans(cluster.Members, AddSan);
    }

    // The next renewal follows the topology, so it would drop names and a key algorithm that are not recorded there.
    private void Record(ClusterWork cluster)
    {
        if (KeyAlgorithm is not null || AddSan.Length > 0)
        {
            TopologyRecorder.Record(cluster.Topology, cluster.StagingPath, Change, cluster.Pipeline.WriteWarning);
        }

        EtcdTopology Change(EtcdTopology copy) => (KeyAlgorithm is { } algorithm ? copy.WithKeyAlgorithm(algorithm) : copy)
            .WithSans([.. copy.Members.Where(m => cluster.Members.Any(chosen => chosen.Name == m.Name))], AddSan);
    }
}
