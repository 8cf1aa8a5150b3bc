using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Formatting;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// Checks the health of every etcd endpoint. The checks are those of 'etcdctl endpoint health' and 'etcdctl endpoint status'.
/// </summary>
/// <remarks>
/// <para>The cmdlet does not need etcdctl. It connects to each endpoint over gRPC with mutual TLS, performs a linearizable read, and gets
/// the alarms and the status. It returns one row for each endpoint, with the reason if the endpoint is unhealthy. As in etcdctl, an alarm
/// on one member makes every endpoint unhealthy.</para>
/// <para>To see the same columns as in 'etcdctl endpoint status', pipe the rows to Format-Table -View Status. That view shows the IDs, the
/// Raft term and index, and the database size.</para>
/// <para>The cmdlet works with every etcd 3 version. For etcd 3.6, each row also shows the database quota and the storage version. If an
/// etcd version does not support alarms, the row shows no alarms.</para>
/// <para>By default, the cmdlet authenticates with the healthcheck-client certificate in the staging folder. To use the API server's client
/// certificate instead, specify -Client ApiServer. You can also specify your own certificate files. If the staging folder is missing or has
/// no keys, the cmdlet reads a client certificate from a member's host over SSH, and keeps its key only in memory.</para>
/// <para>If the members that respond have different cluster IDs or different data, all of them count as unhealthy. The cmdlet compares
/// hashes at one revision, so a member that is only catching up is not reported. Databases above 16 MB are hashed only if a member's
/// revision stays behind; Get-EtcdCluster always hashes them. Members with different etcd versions are not compared.</para>
/// <para>The cmdlet connects directly. If a member does not answer that way, it uses an SSH tunnel to the member's host, and the From
/// property names that host. Behind a jump host, the tunnel comes first. Use -From to test the connections from one host, such as a control
/// plane host, to every member. No tunnel opens a listening port on the workstation.</para>
/// <para>A member whose cluster ID is not the topology's clusterId is unhealthy. Without that field, the cmdlet compares the ID with the
/// one that Get-EtcdMemberIdentity computes, and only warns. The likely causes are that the member has data from an older cluster, or that
/// members were removed after the cluster was created.</para>
/// <para>A member reports its member ID and cluster ID only while its cluster has a leader. For example, a single member that is left over
/// from an older, larger cluster cannot elect a leader, so its row shows neither ID.</para>
/// <para>A learner is a non-voting member that is still copying the cluster's data. A learner counts as healthy while it follows a leader.
/// The Role column shows how far the learner has caught up.</para>
/// <para>The cmdlet also warns if a server certificate expires within 30 days. The CertificateNotAfter property of each row has the expiry
/// date.</para>
/// <para>If an earlier cmdlet in the pipeline has failed for a member, that member gets an unhealthy row, and -Quiet returns $false. If you
/// select only some members, a warning and the UncheckedMembers property name the others.</para>
/// <para>While -Wait waits for a member that does not respond, the cmdlet watches the kubelet and etcd on its host over SSH. It stops early
/// if etcd rejects a flag, the image cannot be pulled, a port is in use, or the kubelet of a new member is not running. It also stops if
/// a member is stopped or not installed, too few members are left for a quorum, an alarm is active, a certificate is rejected, or a member
/// belongs to another cluster.</para>
/// <para>The first time that the cmdlet finds a new cluster with a quorum, it saves clusterId and clusterUid in the topology file and in
/// the staging folder, and shows the next steps. Later, it saves the cluster's revision in the staging folder. It changes no host.</para>
/// <para>Each result has the property Passed. Failed checks also cause one non-terminating error, after the results. With -Quiet, the
/// cmdlet returns one Boolean instead of both.</para>
/// <para>See about_EtcdHa_CheckHealth.</para>
/// </remarks>
/// <parameter name="Member">The members whose endpoints are checked.</parameter>
/// <example>
/// <summary>Check every endpoint</summary>
/// <code>Test-EtcdClusterHealth ./etcd.yaml</code>
/// <para>Returns one row for each endpoint.</para>
/// </example>
/// <example>
/// <summary>Wait for a cluster that is starting</summary>
/// <code>Install-EtcdStaticPod ./etcd.yaml | Test-EtcdClusterHealth -Wait -Timeout 300</code>
/// <para>Waits until all members are healthy.</para>
/// </example>
/// <example>
/// <summary>Test that a control plane host can reach every member</summary>
/// <code>Test-EtcdClusterHealth ./etcd.yaml -From ubuntu@10.0.0.10 -Client ApiServer</code>
/// <para>Connects from that host with the API server's client certificate from the staging folder.</para>
/// </example>
/// <example>
/// <summary>Fail a script if the cluster is unhealthy</summary>
/// <code>if (-not (Test-EtcdClusterHealth ./etcd.yaml -Quiet)) { exit 1 }</code>
/// <para>With -Quiet, the cmdlet returns $true if every endpoint is healthy, and $false otherwise.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdClusterHealth", DefaultParameterSetName = RowsSet)]
[OutputType(typeof(EtcdEndpointHealth), ParameterSetName = [RowsSet])]
[OutputType(typeof(bool), ParameterSetName = [QuietSet])]
public sealed class TestEtcdClusterHealthCommand : MemberCommand
{
    private const string RowsSet = "Rows";
    private const string QuietSet = "Quiet";
    private const int ActivityId = 2379;
    private const int ComparisonTimeoutFactor = 6;
    private const string Activity = "Waiting for a healthy etcd cluster";

    private HealthCredentials _credentials = new(EtcdClientIdentity.Healthcheck, null, null, null, new());
    private bool _waits;
    private SshConnectionLease? _connections;

    /// <summary>
    /// The topology, the path of a topology file, or the result of an earlier command that contains the topology. The default is the file
    /// etcd.yaml in the current location.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation, PSDefaultValue(Help = "./etcd.yaml")]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// Makes the cmdlet return a single Boolean instead of one result per endpoint. The value is $true if every endpoint is healthy.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = QuietSet)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Retries until every endpoint is healthy or -Timeout expires.</summary>
    [Parameter]
    public SwitchParameter Wait { get; set; }

    /// <summary>
    /// How long to wait for all members to become healthy. This parameter implies -Wait. Specify a duration such as 90s or 5m, or a number
    /// of seconds.
    /// </summary>
    [Parameter, Duration(1, 86400)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(120);

    /// <summary>
    /// How long to wait for one endpoint to respond. A slow SSH login does not count. The comparison of the members' data may take six
    /// times as long. Specify a duration such as 90s or 5m, or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan ResponseTimeout { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Connects to each member's client port only through an SSH tunnel to the member's host, without trying it directly.
    /// </summary>
    [Parameter]
    public SwitchParameter ThroughSsh { get; set; }

    /// <summary>
    /// The host from which to connect to the etcd members, such as a control plane host. Specify [user@]host[:port], a member name, or an
    /// object from New-EtcdSshTarget. Any SSH setting that you omit is taken from the topology.
    /// </summary>
    [Parameter, ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    public EtcdSshTarget? From { get; set; }

    /// <summary>The client certificate to use: Healthcheck (healthcheck-client) or ApiServer (apiserver-etcd-client).</summary>
    [Parameter]
    public EtcdClientIdentity Client { get; set; } = EtcdClientIdentity.Healthcheck;

    /// <summary>The path of the CA certificate (PEM, DER or .p7b). The default is the CA certificate in the staging folder.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "from the staging folder")]
    public string? CaPath { get; set; }

    /// <summary>
    /// The path of the client certificate (PEM, DER, .p7b or .pfx). By default, the certificate is read from the staging folder, and
    /// -Client determines which certificate is read.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "from the staging folder")]
    public string? CertificatePath { get; set; }

    /// <summary>
    /// The path of the client certificate's private key (PEM, DER or .pfx). By default, the key is read from the file in -CertificatePath,
    /// or else from the staging folder, where -Client determines which key is read.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "from the staging folder")]
    public string? KeyPath { get; set; }

    /// <summary>The passphrase (password) of a .pfx file or of an encrypted key.</summary>
    [Parameter, Alias("Password")]
    public SecureString? Passphrase { get; set; }

    /// <summary>
    /// The SSH user name and password. They apply to every host that has no password in its own SSH settings. The cmdlet tries the SSH keys
    /// first, and then tries the password on one host before the others. The password is also used for sudo. It is not sent to jump hosts.
    /// By default, an interactive session prompts for a password when a host needs one.
    /// </summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    private SshConnectionLease Connections => _connections ?? throw new InvalidOperationException("The cmdlet has not begun.");

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        base.BeginProcessing();
        Verdict = new(Quiet);
        _connections = RunspaceConnections.Take();
        _waits = Wait || MyInvocation.BoundParameters.ContainsKey(nameof(Timeout));
        this.Require(null, () =>
        {
            if (MyInvocation.BoundParameters.ContainsKey(nameof(Client)) && (CertificatePath ?? KeyPath) is { } named)
            {
                throw new EtcdCertificateException(EtcdError.ClientParameterConflict, Client) { Subject = named };
            }

            string? Absolute(string? path) => FilePaths.NewOrNull(this, path);
            _credentials = new(Client, Absolute(CaPath), Absolute(CertificatePath), Absolute(KeyPath), new(Passphrase));
        });
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _connections?.Dispose();
    }

    private protected override string? Effect => null;
    private protected override StagingUse Staging
        => CaPath is null || CertificatePath is null || KeyPath is null ? StagingUse.Needed : StagingUse.None;

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        // Piped members can arrive in any order.
        members = [.. members.GroupBy(w => (w.Topology, w.StagingPath))
            .SelectMany(g => g.OrderBy(w => g.Key.Topology.Members.ToList().IndexOf(w.Member)))];
        IEnumerable<string> listed = members.SelectMany(work => ListedHosts.NamesIn(work.Topology));
        using SilentHosts connector = new(Connections.Connector(pipeline, From is null ? listed : listed.Append(From.Host)));
        SshTargetResolver targets = SshParameters.Targets(Credential, SudoPassword, KeyPassphrase, WorkToken);
        var route = new EtcdRoute(connector.ForOptionalHosts(), targets)
        {
            Order = ThroughSsh ? RouteOrder.SshOnly : null,
            From = FromOf(members[0].Topology),
            Silent = connector.Ports,
        };
        using IdleConnections idle = new();
        var probe = new HealthProbe(new EtcdHealthClient { Idle = idle }, route);
        Dictionary<string, EtcdClientCredentials> credentials = [];
        Dictionary<EtcdTopology, ClusterHosts> hosts = members.Select(work => work.Topology).Distinct()
            .ToDictionary(
                topology => topology,
                topology => new ClusterHosts(connector, member => targets.Resolve(member, topology)) { Silent = connector });
        Dictionary<EtcdTopology, StartWatch> watches =
            hosts.ToDictionary(h => h.Key, h => new StartWatch(h.Key, h.Value, TimeProvider.System));
        Dictionary<EtcdTopology, WaitObstacles> obstacles =
            hosts.ToDictionary(h => h.Key, h => new WaitObstacles(h.Key, h.Value, TimeProvider.System));
        try
        {
            foreach (MemberWork work in members.DistinctBy(w => w.StagingPath))
            {
                credentials[work.StagingPath] = await _credentials.ReadAsync(work, hosts[work.Topology], cancellationToken);
            }

            IReadOnlyList<EtcdEndpointHealth> rows = await HealthWait.UntilAsync(
                CheckAllAsync,
                row => row.Healthy || IsWaitFutile(row, watches[row.Topology!], obstacles[row.Topology!]),
                _waits ? Timeout : TimeSpan.Zero,
                WatchAsync,
                TimeProvider.System,
                cancellationToken);
            rows = [.. (await Task.WhenAll(rows.GroupBy(row => (row.Topology, row.StagingPath)).Select(CompareAsync))).SelectMany(r => r)];
            if (!route.Tunneled.IsEmpty && !Quiet)
            {
                pipeline.WriteHost($"{EtcdRoute.Note}.", Activity);
            }

            RecordFirstBuilds(rows, pipeline);
            foreach (IGrouping<string, EtcdEndpointHealth> cluster in rows.GroupBy(row => row.StagingPath!))
            {
                ClusterRecorder.StageRevision(new(cluster.Key), [.. cluster]);
            }

            EtcdEndpointHealth[] all = HealthCoverage.Complete(Explained([.. rows]), FailedEarlier, pipeline);
            Report(all, watches, FutileWaitError(rows, obstacles), pipeline);
        }
        finally
        {
            pipeline.WriteProgress(new ProgressRecord(ActivityId, Activity, "Done") { RecordType = ProgressRecordType.Completed });
            await Task.WhenAll(hosts.Values.Select(cluster => cluster.DisposeAsync().AsTask()));
        }

        async Task<IReadOnlyList<EtcdEndpointHealth>> CheckAllAsync()
        {
            EtcdEndpointHealth[] now = [.. EtcdStatus.Compare(await Task.WhenAll(members.Select(CheckAsync)))];
            if (_waits)
            {
                await Task.WhenAll(
                    now.GroupBy(row => row.Topology!).Select(rows => obstacles[rows.Key].ObserveAsync([.. rows], cancellationToken)));
            }

            return now;
        }

        async Task<IReadOnlyList<EtcdEndpointHealth>> CompareAsync(IEnumerable<EtcdEndpointHealth> cluster)
        {
            string staging = cluster.First().StagingPath!;
            await using EtcdClusterClient etcd = new(probe, hosts: null, staging, ResponseTimeout) { Credentials = credentials[staging] };
            return await HealthAgreement.ApplyAsync(
                etcd, [.. cluster], ComparisonTimeoutFactor * ResponseTimeout, text => pipeline.WriteWarning(text), cancellationToken);
        }

        async Task<EtcdEndpointHealth> CheckAsync(MemberWork work)
        {
            EtcdEndpointHealth row = await pipeline.RepeatAfterPromptAsync(() => probe.CheckAsync(
                work.Topology, work.Member, new(credentials[work.StagingPath], ResponseTimeout), cancellationToken));
            return row with { StagingPath = work.StagingPath };
        }

        async Task WatchAsync(IReadOnlyList<EtcdEndpointHealth> now, TimeSpan waited)
        {
            ShowProgress(pipeline, now, watches, waited);
            await Task.WhenAll(now.GroupBy(row => row.Topology!).Select(rows => watches[rows.Key].PollAsync(rows, cancellationToken)));
        }
    }

    private bool IsWaitFutile(EtcdEndpointHealth row, StartWatch watch, WaitObstacles obstacles)
    {
        IReadOnlyList<EtcdMember> members = row.Topology!.Members;
        int left = members.Except(obstacles.Absent).Count(member => !HasFailed(member));
        bool isBlocked = HasFailed(row.Member!) || obstacles.ReasonOf(row.Member!) is not null;
        return isBlocked || !QuorumRule.IsMajority(left, members.Count);

        bool HasFailed(EtcdMember member) => watch.FailureOf(member) is not null
            || AllFailedEarlier.Any(failed => failed.StagingPath == row.StagingPath && failed.Member.Name == member.Name);
    }

    // Returns null if more time may help.
    private static EtcdHaException? FutileWaitError(
        IEnumerable<EtcdEndpointHealth> rows, Dictionary<EtcdTopology, WaitObstacles> obstacles)
    {
        foreach (IGrouping<EtcdTopology, EtcdEndpointHealth> failed in rows.Where(row => !row.Healthy).GroupBy(row => row.Topology!))
        {
            EtcdTopology topology = failed.Key;
            WaitObstacles found = obstacles[topology];
            if (topology.ClusterId is null && FirstQuorum.Refusal(topology, found.Absent) is { } tooFew)
            {
                return tooFew;
            }

            IEnumerable<string> ofMembers = topology.Members.GroupBy(found.ReasonOf).Where(same => same.Key is not null)
                .Select(same => $"{string.Join(", ", same)}: {same.Key}");
            string[] reasons = [.. failed.Where(row => row.Disagrees).Select(row => row.Error).Union(ofMembers)];
            if (reasons.Length > 0)
            {
                return new EtcdClusterException(EtcdError.WaitCannotSucceed, string.Join("; ", reasons)) { Subject = topology };
            }
        }

        return null;
    }

    // This cmdlet is the last step of the guide, and the first that sees a new cluster with a quorum.
    private void RecordFirstBuilds(IEnumerable<EtcdEndpointHealth> rows, IPipeline pipeline)
    {
        foreach (IGrouping<(EtcdTopology?, string?), EtcdEndpointHealth> cluster in rows.GroupBy(row => (row.Topology, row.StagingPath)))
        {
            try
            {
                if (Staging == StagingUse.None || cluster.Key is not ({ ClusterId: null } topology, { } staging))
                {
                    continue;
                }

                EtcdTopology built = TopologyRecorder.RecordFirstBuild(topology, staging, cluster, pipeline.WriteWarning);
                if (built.ClusterId is not null)
                {
                    bool isComplete = cluster.Count(row => row.Healthy) == built.Members.Count;
                    EtcdMember[] skipped = [.. topology.Members.Except(cluster.Select(row => row.Member!))];
                    NewCluster founded = new(built, staging, isComplete, CanBootstrap: true, skipped);
                    pipeline.WriteHost(FirstInstallation.NextSteps(founded), Activity);
                }
            }
            catch (EtcdHaException e)
            {
                // A monitoring job may have only read access to the topology file and the staging folder.
                pipeline.WriteVerbose($"The cluster ID was not recorded: {e.Message}");
            }
        }
    }

    // -From can be a member's name.
    private EtcdSshTarget? FromOf(EtcdTopology topology)
        => topology.Members.FirstOrDefault(m => m.Name == From?.Host) is { } member
            ? member.SshTargetOrDefault(From!.Port, From.User)
            : From;

    // Warns of unexpected cluster IDs. A generated token is stored in the staging folder, so without that folder the expected ID is
    // unknown.
    private EtcdEndpointHealth[] Explained(EtcdEndpointHealth[] rows)
        => Staging == StagingUse.None && rows.Any(row => row.Topology!.InitialClusterTokenGenerated)
            ? rows
            : [.. rows.GroupBy(row => row.Topology!, ReferenceEqualityComparer.Instance)
                .SelectMany(cluster => BootstrapIds.Explain((EtcdTopology)cluster.Key!, [.. cluster]))];

    private void Report(
        EtcdEndpointHealth[] rows, Dictionary<EtcdTopology, StartWatch> watches, EtcdHaException? futile, IPipeline pipeline)
    {
        foreach (EtcdEndpointHealth row in rows.Where(r => r.Warning.Length > 0))
        {
            pipeline.WriteWarning(row.Warning);
        }

        foreach (EtcdEndpointHealth row in rows.Where(
            r => r.CertificateNotAfter < DateTimeOffset.UtcNow + CertificateReview.ExpiryWarningPeriod))
        {
            pipeline.WriteWarning(
                $"{row.Member}: its server certificate expires {Display.Moment(row.CertificateNotAfter!.Value)}. "
                + "Run Get-EtcdCertificate to list all certificates, and Get-EtcdCluster for the command that renews them.");
        }

        pipeline.WriteObjects(rows);

        // The cause of a failed start is a warning with -Quiet, because $false alone would not help the operator.
        var errors = new HostErrors(pipeline);
        foreach (EtcdEndpointHealth row in rows.Where(row => !row.Healthy))
        {
            StartWatch? watch = watches.GetValueOrDefault(row.Topology!);
            if ((watch?.FailureOf(row.Member!) ?? watch?.CauseOf(row.Member!)) is not { } failure)
            {
                continue;
            }

            Verdict!.IsExplained = true;
            if (Quiet)
            {
                pipeline.WriteWarning(failure.Message);
            }
            else
            {
                errors.Write(failure, row.Member!, row.Member!.Name);
            }
        }

        if (Quiet && futile is not null)
        {
            pipeline.WriteWarning(futile.Message);
        }

        bool hasWaitFailed = _waits && rows.Any(row => !row.Healthy);
        if (!hasWaitFailed || Quiet || Verdict!.IsExplained)
        {
            return;
        }

        string reasons = string.Join("; ", rows.Where(r => !r.Healthy).Select(r => $"{r.Member}: {r.Error}"));
        EtcdHaException error = AllFailedEarlier.Any()
            ? new EtcdClusterException(EtcdError.MembersDroppedOut, string.Join(", ", AllFailedEarlier)) { Subject = rows[0].Topology }
            : futile ?? new EtcdTimeoutException(EtcdError.ClusterUnhealthy, Timeout.TotalSeconds, reasons) { Subject = rows[0].Topology };
        Verdict.IsExplained = true;
        pipeline.WriteError(ErrorRecords.From(error, null));
    }

    private void ShowProgress(
        IPipeline pipeline, IReadOnlyList<EtcdEndpointHealth> rows, Dictionary<EtcdTopology, StartWatch> watches, TimeSpan waited)
    {
        EtcdEndpointHealth waitsFor = rows.First(r => !r.Healthy);
        string activity = watches[waitsFor.Topology!].ActivityOf(waitsFor.Member!) ?? waitsFor.Error;
        pipeline.WriteProgress(new ProgressRecord(
            ActivityId, Activity, $"{rows.Count(r => r.Healthy)} of {rows.Count} healthy; {waitsFor.Member}: {activity}")
        {
            PercentComplete = (int)Math.Min(100, 100 * (waited / Timeout)),
            SecondsRemaining = Math.Max(0, (int)(Timeout - waited).TotalSeconds),
        });
    }
}
