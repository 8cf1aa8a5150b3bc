using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Formatting;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Tells the health of every endpoint of the cluster, as etcdctl endpoint health and endpoint status do, without
/// etcdctl.</summary>
/// <remarks>
/// <para>Each endpoint is asked over gRPC with mutual TLS: a linearizable read, the alarms, the status. One row an endpoint; an endpoint
/// that does not answer is a row that says why. An alarm of one member makes every endpoint unhealthy, as in etcdctl. Format-Table -View
/// Status shows what etcdctl endpoint status does: IDs, raft term and index, size.</para>
/// <para>Any etcd 3 is asked for what it has: 3.6 tells the quota and the storage's version too, and a server without alarms raises
/// none.</para>
/// <para>The healthcheck-client certificate of the staging folder is used, with -Client ApiServer the API servers' one, or the files named.
/// With -ThroughSsh the client port is reached through each host's SSH connection, for workstations that port 2379 is closed to; with -From
/// every member is reached from one host, such as a control plane's, so that its way to the members is tested. No port opens on the
/// workstation for it. Logging in counts towards -CommandTimeout; with -Wait a login that takes longer goes on into the next
/// round.</para>
/// <para>A member that runs in another cluster than the topology founds gets a warning that says what that means: a data directory of an
/// older cluster, or members that were removed since. It is told by the cluster IDs, which Get-EtcdMemberIdentity shows, and does not make an
/// endpoint unhealthy. etcd answers no client before its cluster has a leader, so that one stray member of a larger old cluster is a row
/// without IDs.</para>
/// <para>A learner is a member without a vote that still catches up. It is healthy while it follows a leader; the column Role tells how far
/// it is.</para>
/// <para>A member whose server certificate ends within 30 days gets a warning, too; CertificateNotAfter tells when.</para>
/// </remarks>
/// <example>
/// <summary>Ask every endpoint</summary>
/// <code>$topology | Test-EtcdClusterHealth</code>
/// <para>One row an endpoint.</para>
/// </example>
/// <example>
/// <summary>Wait for a cluster that is starting</summary>
/// <code>$topology | Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait -Timeout 300 -ThroughSsh</code>
/// <para>Waits until all are healthy, through SSH.</para>
/// </example>
/// <example>
/// <summary>See that a control plane reaches every member with the API server's certificate</summary>
/// <code>$topology | Test-EtcdClusterHealth -From ubuntu@10.0.0.10 -Client ApiServer</code>
/// <para>The certificate is the staging folder's; the connections come from the host.</para>
/// </example>
/// <example>
/// <summary>Decide in a script</summary>
/// <code>if (-not ($topology | Test-EtcdClusterHealth -Quiet)) { exit 1 }</code>
/// <para>For scripts: true when every endpoint is healthy.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdClusterHealth", DefaultParameterSetName = Rows)]
[OutputType(typeof(EtcdEndpointHealth), ParameterSetName = [Rows])]
[OutputType(typeof(bool), ParameterSetName = [OneBoolean])]
public sealed class TestEtcdClusterHealthCommand : SshCommand
{
    private const string Rows = "Rows";
    private const string OneBoolean = "Quiet";
    private const int ActivityId = 2379;
    private const string Activity = "Waiting for a healthy etcd cluster";

    private (string? Ca, string? Certificate, string? Key) _files;
    private bool _waits;

    /// <summary>Gives one Boolean instead of rows.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OneBoolean)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Asks again until every endpoint is healthy or -Timeout is over.</summary>
    [Parameter]
    public SwitchParameter Wait { get; set; }

    /// <summary>How long to wait for all members to become healthy. This parameter implies -Wait.</summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>Seconds one endpoint has to answer, connecting and logging in over SSH included.</summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan CommandTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>Reaches the client port through each host's SSH connection, even if the topology does not set throughSsh.</summary>
    [Parameter]
    public SwitchParameter ThroughSsh { get; set; }

    /// <summary>Reaches every client port through the SSH connection of this host, such as a control plane's: [user@]host[:port], a
    /// member's name, or what New-EtcdSshTarget makes. Settings left out are the topology's.</summary>
    [Parameter, ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    public EtcdSshTarget? From { get; set; }

    /// <summary>As whom to ask: Healthcheck is the members' healthcheck-client, ApiServer the API servers' apiserver-etcd-client.</summary>
    [Parameter]
    public EtcdClientIdentity Client { get; set; } = EtcdClientIdentity.Healthcheck;

    /// <summary>The CA certificate, PEM. Default: the staging folder's.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the staging folder's")]
    public string? CaPath { get; set; }

    /// <summary>The client certificate, PEM. Default: a member's certificate of -Client in the staging folder.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the staging folder's")]
    public string? CertificatePath { get; set; }

    /// <summary>The client certificate's key, PEM. Default: a member's key of -Client in the staging folder.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the staging folder's")]
    public string? KeyPath { get; set; }

    private protected override void Begin()
    {
        _waits = Wait || MyInvocation.BoundParameters.ContainsKey(nameof(Timeout));
        this.Require(null, () =>
        {
            if (MyInvocation.BoundParameters.ContainsKey(nameof(Client)) && (CertificatePath ?? KeyPath) is { } named)
            {
                throw new EtcdCertificateException(EtcdError.HealthClientContradiction, Client) { Subject = named };
            }

            string? Absolute(string? path) => FilePaths.NewOrNull(this, path);
            _files = (Absolute(CaPath), Absolute(CertificatePath), Absolute(KeyPath));
        });
    }

    private protected override string? Effect => null;
    private protected override StagingUse Staging
        => CaPath is null || CertificatePath is null || KeyPath is null ? StagingUse.Needed : StagingUse.None;

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        // Results of an earlier step come as they were done; the table is in the topology's order.
        members = [.. members.GroupBy(w => (w.Topology, w.StagingPath))
            .SelectMany(g => g.OrderBy(w => g.Key.Topology.Members.ToList().IndexOf(w.Member)))];
        var direct = new HealthProbe(new EtcdHealthClient(), null, Targets);
        var tunneled = new HealthProbe(new EtcdHealthClient(), Connector(pipeline), Targets, FromOf(members[0].Topology));
        Dictionary<string, EtcdClientCredentials> credentials = [];
        try
        {
            foreach (MemberWork work in members.DistinctBy(w => w.StagingPath))
            {
                credentials[work.StagingPath] = await CredentialsAsync(work, pipeline, cancellationToken);
            }

            IReadOnlyList<EtcdEndpointHealth> rows = await HealthWait.UntilAsync(
                async () => [.. EtcdStatus.Compare(await Task.WhenAll(members.Select(CheckAsync)))],
                row => row.Healthy,
                _waits ? Timeout : TimeSpan.Zero,
                async (now, waited) => ShowProgress(pipeline, now, waited),
                TimeProvider.System,
                cancellationToken);
            RecordFirstBuilds(rows, pipeline);
            Report(Explained([.. rows]), rows.All(r => r.Healthy), pipeline);
        }
        finally
        {
            pipeline.WriteProgress(new ProgressRecord(ActivityId, Activity, "Done") { RecordType = ProgressRecordType.Completed });
            foreach (EtcdClientCredentials credential in credentials.Values)
            {
                credential.Dispose();
            }
        }

        HealthProbe ProbeOf(EtcdTopology topology) => ThroughSsh || topology.ThroughSsh || From is not null ? tunneled : direct;

        async Task<EtcdEndpointHealth> CheckAsync(MemberWork work) => await ProbeOf(work.Topology).CheckAsync(
            work.Topology, work.Member, new(credentials[work.StagingPath], CommandTimeout), cancellationToken)
            with
        { StagingPath = work.StagingPath };
    }

    // This cmdlet is the last step of the kubeadm guide, so it is the first to see the new cluster healthy.
    private void RecordFirstBuilds(IEnumerable<EtcdEndpointHealth> rows, IPipeline pipeline)
    {
        foreach (IGrouping<(EtcdTopology?, string?), EtcdEndpointHealth> cluster in rows.GroupBy(row => (row.Topology, row.StagingPath)))
        {
            try
            {
                if (Staging != StagingUse.None && cluster.Key is ({ } topology, { } staging))
                {
                    TopologyRecorder.RecordFirstBuild(topology, staging, cluster, pipeline.WriteWarning);
                }
            }
            catch (EtcdHaException e)
            {
                // A monitoring job may have read-only files.
                pipeline.WriteVerbose($"The cluster ID was not recorded: {e.Message}");
            }
        }
    }

    // A member's name is its host, as everywhere.
    private EtcdSshTarget? FromOf(EtcdTopology topology)
        => topology.Members.FirstOrDefault(m => m.Name == From?.HostName) is { } member
            ? member.SshTarget ?? new EtcdSshTarget(member.Address, From!.Port, From.UserName)
            : From;

    // A token that New-EtcdTopology made up is this cluster's only if the staging folder keeps it.
    private EtcdEndpointHealth[] Explained(EtcdEndpointHealth[] rows)
        => Staging == StagingUse.None && rows.Any(row => row.Topology!.IsTokenGenerated)
            ? rows
            : [.. rows.GroupBy(row => row.Topology!, ReferenceEqualityComparer.Instance)
                .SelectMany(cluster => BootstrapIds.Explain((EtcdTopology)cluster.Key!, [.. cluster]))];

    private void Report(EtcdEndpointHealth[] rows, bool isHealthy, IPipeline pipeline)
    {
        foreach (EtcdEndpointHealth row in rows.Where(r => r.Warning.Length > 0))
        {
            pipeline.WriteWarning(row.Warning);
        }

        foreach (EtcdEndpointHealth row in rows.Where(r => r.CertificateNotAfter < DateTimeOffset.UtcNow + CertificateReview.Month))
        {
            pipeline.WriteWarning(
                $"{row.Member}: its server certificate ends {Display.Moment(row.CertificateNotAfter!.Value)}. "
                + "Get-EtcdCertificate shows all, Update-EtcdCertificate renews them.");
        }

        if (Quiet)
        {
            pipeline.WriteObject(isHealthy);
            return;
        }

        pipeline.WriteObjects(rows);
        if (_waits && !isHealthy)
        {
            string reasons = string.Join("; ", rows.Where(r => !r.Healthy).Select(r => $"{r.Member}: {r.Error}"));
            pipeline.WriteError(ErrorRecords.From(
                new EtcdTimeoutException(EtcdError.ClusterNotHealthy, Timeout.TotalSeconds, reasons) { Subject = rows[0].Topology },
                null));
        }
    }

    private void ShowProgress(IPipeline pipeline, IReadOnlyList<EtcdEndpointHealth> rows, TimeSpan waited)
    {
        EtcdEndpointHealth waitsFor = rows.First(r => !r.Healthy);
        pipeline.WriteProgress(new ProgressRecord(
            ActivityId, Activity, $"{rows.Count(r => r.Healthy)} of {rows.Count} healthy; {waitsFor.Member}: {waitsFor.Error}")
        {
            PercentComplete = (int)Math.Min(100, 100 * (waited / Timeout)),
            SecondsRemaining = Math.Max(0, (int)(Timeout - waited).TotalSeconds),
        });
    }

    private async Task<EtcdClientCredentials> CredentialsAsync(MemberWork work, IPipeline pipeline, CancellationToken cancellationToken)
    {
        try
        {
            return ClientCertificateFiles.Read(
                work.StagingPath, work.Topology, work.Member, Client, _files.Ca, _files.Certificate, _files.Key);
        }
        catch (EtcdCertificateException e) when (e.Id == EtcdError.ClientCertificateMissing && IsOnHosts(work))
        {
            await using var hosts = new ClusterHosts(Connector(pipeline), member => Targets.Resolve(member, work.Topology));
            if (await HostCredentials.FindAsync(hosts, work.Topology, cancellationToken) is { } found)
            {
                return found;
            }

            throw;
        }
    }

    // As after Import-EtcdCluster: the staging folder has certificates, the hosts have their keys.
    private bool IsOnHosts(MemberWork work)
    {
        var folder = new StagingFolder(work.StagingPath);
        return Client == EtcdClientIdentity.Healthcheck && _files == default && folder.Files.Exists(folder.CaCertificatePath);
    }
}
