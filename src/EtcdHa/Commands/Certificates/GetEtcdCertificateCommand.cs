using System.Collections.Concurrent;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Shows every certificate of a cluster, what is wrong with it and when it ends: in the files of hosts and staging folder, and as
/// the members serve it.</summary>
/// <remarks>
/// <para>One row a certificate and place, what ends first at the top. Files are those of the page's lists, or those etcd was told to use;
/// also those that API servers use for etcd. What a member serves is seen by connecting to its client port and its peer port, through its
/// host's SSH connection where they are closed to the workstation.</para>
/// <para>The API servers are those on the topology's control plane hosts. If the topology lists none, a warning says that their certificate
/// was not checked.</para>
/// <para>It needs neither a quorum nor a client certificate, and works when everything has expired. Private keys stay where they are: a
/// host tells only whether one belongs to its certificate. A host that cannot be looked at is an error, a member that does not answer a
/// row, and neither holds up the others for longer than -Timeout.</para>
/// <para>State says the gravest of the Findings: Expired, Expiring, Missing, Unreadable, WrongCa, KeyMismatch, ServedDiffers (a renewed
/// file and a process that still serves another one), and more. etcd looks at validity when a connection is made: a cluster may be healthy
/// with certificates that have ended, until its members connect anew.</para>
/// </remarks>
/// <example>
/// <summary>What ends in the next thirty days</summary>
/// <code>$topology | Get-EtcdCertificate | Where-Object DaysLeft -LT 30</code>
/// <para>Also what is missing or could not be read, as its end is not known.</para>
/// </example>
/// <example>
/// <summary>Only the control plane</summary>
/// <code>$topology | Get-EtcdCertificate | Where-Object Source -EQ ControlPlane</code>
/// <para>The API servers' client certificate and the CA they trust.</para>
/// </example>
/// <example>
/// <summary>Fail a nightly job in time</summary>
/// <code>if (-not (Import-EtcdTopology ./etcd.yaml | Get-EtcdCertificate -Quiet -Within 30d)) { exit 1 }</code>
/// <para>One Boolean: true when every certificate is right and ends later than that.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdCertificate", DefaultParameterSetName = Rows)]
[OutputType(typeof(EtcdFoundCertificate), ParameterSetName = [Rows])]
[OutputType(typeof(bool), ParameterSetName = [OneBoolean])]
public sealed class GetEtcdCertificateCommand : SshCommand
{
    private const string Rows = "Rows";
    private const string OneBoolean = "Quiet";

    /// <summary>Shows only certificates that end within this time, such as 30d, and those that are not right. Default: all, and Expiring is
    /// what ends within 30 days.</summary>
    [Parameter, DurationTransformation, PSDefaultValue(Help = "all; Expiring within 30d")]
    public TimeSpan? Within { get; set; }

    /// <summary>Gives one Boolean instead of rows: true when nothing ends within -Within, or 30 days, everything is right, and every host
    /// could be looked at.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OneBoolean)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Seconds a host and its member have to answer, connecting and logging in included.</summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan Timeout { get; set; } = TimeSpan.FromSeconds(30);

    /// <summary>How many hosts are worked on at the same time.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected override string? Effect => null;

    // A mistyped folder would look like one without certificates.
    private protected override void Begin() => this.Require(StagingPath, () => FilePaths.RequireExisting(this, StagingPath));

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        ISshConnector connector = Connector(pipeline);
        var review = new CertificateReview(DateTimeOffset.UtcNow, Within ?? CertificateReview.Month);
        ConcurrentBag<EtcdFoundCertificate> found = [];
        Place[] places =
            [.. members.GroupBy(w => (w.Topology, w.StagingPath)).SelectMany(cluster => Places([.. cluster], review, found.Add))];
        if (members.Any(w => w.Topology.ControlPlaneHosts().Count == 0))
        {
            pipeline.WriteWarning(ControlPlaneRules.NotListed);
        }

        int seen = 0;
        await HostFanOut.RunAsync(
            pipeline,
            "Looking at certificates",
            places,
            place => place.Name,
            ThrottleLimit,
            async (place, output, token) =>
            {
                using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
                limit.CancelAfter(Timeout);
                try
                {
                    await place.ObserveAsync(new CertificateInspector(connector, review, output.Log, limit.Token));
                }
                catch (OperationCanceledException e) when (!token.IsCancellationRequested)
                {
                    throw new EtcdTimeoutException(e, EtcdError.RemoteCommandTimeout, place.Name, "tell its certificates", Timeout.TotalSeconds)
                    {
                        Subject = place.Name,
                    };
                }

                Interlocked.Increment(ref seen);
            },
            cancellationToken);
        EtcdFoundCertificate[] rows =
        [
            .. found.Where(row => (Within is null && !Quiet) || row.State != EtcdCertificateState.Ok)
                .OrderBy(row => row.NotAfter).ThenBy(row => row.Member?.Name, StringComparer.Ordinal)
                .ThenBy(row => row.Path, StringComparer.Ordinal),
        ];
        pipeline.WriteObjects(Quiet ? [rows.Length == 0 && seen == places.Length] : rows);
    }

    // Where one cluster's certificates are: the staging folder, its members with their hosts, the control plane's hosts.
    private IEnumerable<Place> Places(MemberWork[] members, CertificateReview review, Action<EtcdFoundCertificate> found)
    {
        (EtcdTopology topology, string staging) = (members[0].Topology, members[0].StagingPath);
        var row = new EtcdFoundCertificate
        {
            Topology = topology,
            StagingPath = staging,
            Source = EtcdCertificateSource.Staging,
            Name = KubeadmCertificates.CaName,
            Path = staging,
        };
        return
        [
            new(staging, _ =>
            {
                StagingContent.Certificates(row, members.Select(w => w.Member), review).ToList().ForEach(found);
                return Task.CompletedTask;
            }),
            .. members.Select(w => w.Member).Select(member => new Place(member.Name, inspector => inspector.AtMemberAsync(
                row with { Member = member }, () => Targets.Resolve(member, topology), directFirst: !topology.ThroughSsh, found))),
            .. topology.ControlPlaneHosts().Select(target => new Place(target.ToString(), inspector => inspector.AtApiServerAsync(
                row, Targets.Resolve(target, topology), found))),
        ];
    }

    private sealed record Place(string Name, Func<CertificateInspector, Task> ObserveAsync);
}
