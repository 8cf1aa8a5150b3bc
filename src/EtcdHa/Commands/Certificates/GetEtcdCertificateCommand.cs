using System.Collections.Concurrent;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Lists a cluster's certificates with their expiry dates and problems.</summary>
/// <remarks>
/// <para>The cmdlet returns one row for each copy of each certificate. The rows of a cluster are sorted by expiration date. It checks the
/// certificates in the staging folder and on the etcd hosts, and those that the API servers use to connect to etcd. On an etcd host, the
/// cmdlet reads the certificate paths from etcd's configuration. If etcd is not configured there, the cmdlet uses kubeadm's default
/// paths.</para>
/// <para>Three healthy members have more than 30 copies. To list only those that need attention, add -Within 30d.</para>
/// <para>The cmdlet also checks the certificates that each member presents on its client port and peer port. If the workstation cannot
/// reach these ports, the cmdlet connects through SSH.</para>
/// <para>The cmdlet looks for API servers on the control plane hosts that the topology lists. If the topology lists no control plane host,
/// the cmdlet warns that the client certificate of the API servers was not checked.</para>
/// <para>The cmdlet needs no quorum and no client certificate, so it works even if all certificates have expired. Private keys stay on the
/// hosts; a host reports only whether a key matches its certificate.</para>
/// <para>If a host cannot be inspected, the cmdlet reports an error. If a member does not respond on its ports, the cmdlet returns a row
/// that says so. In both cases, the cmdlet waits no longer than -ResponseTimeout, and still returns the other certificates.</para>
/// <para>The Findings property of each row lists the certificate's problems, such as Expired, Expiring, Missing, Unreadable, WrongCa,
/// KeyMismatch or ServedMismatch. The State property shows the most severe problem. ServedMismatch means that the certificate file was
/// renewed, but the running process still presents a different certificate. Unsupported means that current versions of etcd reject the
/// certificate, for example because its serial number is negative.</para>
/// <para>etcd checks certificates only when a connection is opened. A cluster with expired certificates can therefore stay healthy until
/// its members reconnect.</para>
/// <para>See about_EtcdHa_RenewExpiredCertificates.</para>
/// </remarks>
/// <parameter name="Member">The members whose certificates are listed.</parameter>
/// <example>
/// <summary>Find certificates that expire in the next 30 days</summary>
/// <code>Get-EtcdCertificate ./etcd.yaml | Where-Object DaysLeft -LT 30</code>
/// <para>The result includes missing and unreadable certificates, because their expiration date is unknown.</para>
/// </example>
/// <example>
/// <summary>List only the control plane certificates</summary>
/// <code>Get-EtcdCertificate ./etcd.yaml | Where-Object Source -EQ ControlPlane</code>
/// <para>Returns the etcd client certificate of the API servers, and the CA certificate that the API servers trust for etcd.</para>
/// </example>
/// <example>
/// <summary>Fail a nightly job before a certificate expires</summary>
/// <code>if (-not (Import-EtcdTopology ./etcd.yaml | Get-EtcdCertificate -Quiet -Within 30d)) { exit 1 }</code>
/// <para>With -Quiet, the cmdlet returns $true if every certificate is valid and none expires within 30 days. If it returns $false, the job
/// exits with code 1.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdCertificate", DefaultParameterSetName = RowsSet)]
[OutputType(typeof(EtcdCertificateStatus), ParameterSetName = [RowsSet])]
[OutputType(typeof(bool), ParameterSetName = [QuietSet])]
public sealed class GetEtcdCertificateCommand : ClusterCommand
{
    private const string RowsSet = "Rows";
    private const string QuietSet = "Quiet";

    /// <summary>
    /// Returns only certificates that expire within this time, such as 30d, or that have a problem. By default, all certificates are
    /// returned, and those that expire within 30 days have the state Expiring.
    /// </summary>
    [Parameter, DurationTransformation, PSDefaultValue(Help = "all; Expiring within 30d")]
    public TimeSpan? Within { get; set; }

    /// <summary>
    /// Returns $true if all is well, and $false if a certificate needs attention, instead of the list of certificates. All is well if
    /// every host was inspected, no certificate has a problem, and no certificate expires within the -Within period (30 days by default).
    /// $true therefore means that the same command with -Within, and without -Quiet, lists nothing.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = QuietSet)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>
    /// How long to wait for a host and its member to respond, including the SSH connection and login. Specify a duration such as 90s or 5m,
    /// or a number of seconds.
    /// </summary>
    [Parameter, Duration(1, 3600)]
    public TimeSpan ResponseTimeout { get; set; } = TimeSpan.FromSeconds(30);

    private protected override string Activity => "Checking certificates";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Begin()
    {
        Verdict = new(Quiet);

        // Without this check, a mistyped path would be reported as a staging folder without certificates.
        this.Require(StagingPath, () => FilePaths.RequireExisting(this, StagingPath));
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        IPipeline pipeline = cluster.Pipeline;
        var review = new CertificateReview(DateTimeOffset.UtcNow, Within ?? CertificateReview.ExpiryWarningPeriod);
        ConcurrentBag<EtcdCertificateStatus> found = [];
        Place[] places = Places(cluster, review);
        if (cluster.Topology.ControlPlaneHosts().Count == 0)
        {
            pipeline.WriteWarning(ControlPlaneRules.NotListed);
        }

        int inspected = 0;
        await HostFanOut.RunAsync(
            pipeline,
            Activity,
            places,
            place => place.Name,
            ThrottleLimit,
            async (place, output, token) =>
            {
                ConcurrentBag<EtcdCertificateStatus> own = [];
                try
                {
                    bool isInTime = await pipeline.RepeatAfterPromptAsync(() => ObserveAsync(place, output, own, token));
                    if (!isInTime)
                    {
                        throw new EtcdTimeoutException(
                            EtcdError.RemoteCommandTimeout, place.Name, "list its certificates", ResponseTimeout.TotalSeconds);
                    }
                }
                finally
                {
                    foreach (EtcdCertificateStatus row in own)
                    {
                        found.Add(row);
                    }
                }

                Interlocked.Increment(ref inspected);
            },
            cancellationToken);
        EtcdCertificateStatus[] rows =
        [
            .. found.Where(row => (Within is null && !Quiet) || row.State != EtcdCertificateState.Ok)
                .OrderBy(row => row.NotAfter).ThenBy(row => row.Member?.Name, StringComparer.Ordinal)
                .ThenBy(row => row.Path, StringComparer.Ordinal),
        ];
        if (!Quiet)
        {
            pipeline.WriteObjects(rows);
        }

        Verdict!.Add(rows.Length == 0 && inspected == places.Length);

        async Task<bool> ObserveAsync(Place place, HostOutput output, ConcurrentBag<EtcdCertificateStatus> own, CancellationToken token)
        {
            own.Clear();
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(token);
            limit.CancelAfter(ResponseTimeout);
            try
            {
                await place.ObserveAsync(new CertificateInspector(cluster.OptionalConnector, review, output.Log, limit.Token), own.Add);
                return true;
            }
            catch (OperationCanceledException) when (!token.IsCancellationRequested)
            {
                return false;
            }
        }
    }

    private Place[] Places(ClusterWork cluster, CertificateReview review)
    {
        EtcdTopology topology = cluster.Topology;
        string staging = cluster.StagingPath;
        var row = new EtcdCertificateStatus
        {
            Topology = topology,
            StagingPath = staging,
            Source = EtcdCertificateSource.Staging,
            Name = KubeadmCertificates.CaName,
            Path = staging,
        };
        return
        [
            new(staging, (_, found) =>
            {
                foreach (EtcdCertificateStatus certificate in StagingContent.Certificates(row, cluster.Members, review).ToList())
                {
                    found(certificate);
                }

                return Task.CompletedTask;
            }),
            .. cluster.Members.Select(member => new Place(member.Name, (inspector, found) => inspector.InspectMemberAsync(
                row with { Member = member }, () => Targets.Resolve(member, topology), cluster.Route, found))),
            .. topology.ControlPlaneHosts().Select(target => new Place(
                target.ToString(), (inspector, found) => inspector.InspectApiServerAsync(row, Targets.Resolve(target, topology), found))),
        ];
    }

    private sealed record Place(string Name, Func<CertificateInspector, Action<EtcdCertificateStatus>, Task> ObserveAsync);
}
