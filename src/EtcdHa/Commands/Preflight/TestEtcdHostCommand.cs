using EtcdHa.Async;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.Preflight;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Commands;

/// <summary>Runs preflight checks on every host and on the network between them.</summary>
/// <remarks>
/// <para>The output lists the problems first. After the problems, one row per host shows how many checks passed. With -Detailed, the cmdlet
/// returns a row for every check. If a host is unreachable, one row explains why, and the other hosts are still checked.</para>
/// <para>The severity Error means that the cluster cannot be built or would lose data. The severity Warning means that the cluster can be
/// built, but you should review the finding. Each problem includes a remedy. To look up the ErrorId of a problem, see
/// about_EtcdHa_Errors.</para>
/// <para>The system checks cover SSH, sudo, the shell, systemd, the member's address, swap, cgroups, inotify limits, SELinux and AppArmor.
/// The host name is checked too, because it becomes part of the etcd pod's name. Each host's clock is compared with the median time of all
/// hosts. This comparison allows for the time that each host takes to respond.</para>
/// <para>The software checks cover the kubelet and its version, the container runtime and its cgroup driver, the etcd image and the sandbox
/// (pause) image. kubeadm is checked if the installation needs it.</para>
/// <para>The resource checks cover etcd's client, peer and metrics ports, free disk space, free inodes and disk write latency. They also
/// test that root has write access. In addition, the cmdlet reports existing etcd data with its member ID and cluster ID, existing
/// certificates, and any files in the static pod manifest folder.</para>
/// <para>Each host tests its connection to the client port and peer port of every other host. On a host without an etcd manifest, nothing
/// may be listening on these ports yet. In that case, the cmdlet starts a temporary listener (systemd-socket-activate) for at most 45
/// seconds. The cmdlet also tests whether this computer can reach each client port, directly or through an SSH tunnel.</para>
/// <para>If the members' URLs have DNS names, each host resolves them. A name must lead to its member from every other host.</para>
/// <para>To test writing, the cmdlet creates and removes temporary directories named .etcdha.*. It never creates them in the manifest
/// folder. The cmdlet does not pull images, install software or change any configuration.</para>
/// <para>If any host fails, the later cmdlets of the pipeline skip its whole cluster, whatever the error preference. Warnings do not
/// fail, and neither does a problem that the installation fixes. The cmdlet that receives the results shows their warnings.</para>
/// <para>Each result has the property Passed. Failed checks also cause one non-terminating error, after the results. With -Quiet, the
/// cmdlet returns one Boolean instead of both.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <parameter name="Member">The members whose hosts are checked.</parameter>
/// <example>
/// <summary>Find problems before an installation</summary>
/// <code>Test-EtcdHost ./etcd.yaml -ErrorAction Ignore | Where-Object { $_.Severity -ge 'Warning' }</code>
/// <para>Returns only warnings and errors.</para>
/// </example>
/// <example>
/// <summary>Continue only if all hosts pass</summary>
/// <code>if (-not (Test-EtcdHost ./etcd.yaml -Quiet)) { exit 1 }</code>
/// <para>With -Quiet, the cmdlet returns $true if every check passes. Warnings do not affect the result.</para>
/// </example>
/// <example>
/// <summary>Measure the disk latency</summary>
/// <code>Test-EtcdHost ./etcd.yaml -Detailed -ErrorAction Ignore | Where-Object { $_.Check -eq 'DiskLatency' } |
/// ForEach-Object { "$($_.Member): $($_.Value.TotalMilliseconds) ms" }</code>
/// <para>Shows the 99th percentile latency of small synchronous writes. The latency is measured on the file system that holds each member's
/// data directory.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdHost", DefaultParameterSetName = RowsSet)]
[OutputType(typeof(EtcdHostCheck), ParameterSetName = [RowsSet])]
[OutputType(typeof(bool), ParameterSetName = [QuietSet])]
public sealed class TestEtcdHostCommand : ClusterCommand
{
    private const string RowsSet = "Rows";
    private const string QuietSet = "Quiet";

    private FailedHostTests? _failed;

    /// <summary>
    /// The tool that will generate the etcd static pod manifest. kubeadm must be installed on the hosts only if you specify <c>Kubeadm</c>.
    /// </summary>
    [Parameter]
    public EtcdManifestGenerator Generator { get; set; } = EtcdManifestGenerator.Native;

    /// <summary>
    /// The -StaleData value that you intend to pass to Install-EtcdCluster. That parameter decides what happens to old etcd data that an
    /// earlier member left on a host. If you specify MoveAside or Adopt, Test-EtcdHost does not report an error for old data that the
    /// installation would rename (MoveAside) or reuse (Adopt).
    /// </summary>
    [Parameter]
    public EtcdStaleData StaleData { get; set; }

    /// <summary>Skips the disk latency test, which takes up to 2 seconds and puts load on the disk.</summary>
    [Parameter]
    public SwitchParameter SkipDiskLatency { get; set; }

    /// <summary>Hides -ThrottleLimit, because the hosts of a cluster test their connections to each other.</summary>
    public override int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    /// <summary>Returns one row for every check. By default, the checks that passed are summarized in one row per host.</summary>
    [Parameter(ParameterSetName = RowsSet)]
    public SwitchParameter Detailed { get; set; }

    /// <summary>Returns a single Boolean instead of the individual check results. The value is $true if every check passes.</summary>
    [Parameter(Mandatory = true, ParameterSetName = QuietSet)]
    public SwitchParameter Quiet { get; set; }

    private protected override string Activity => "Inspecting hosts";
    private protected override StagingUse Staging => StagingUse.IfPresent;

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _failed?.Dispose();
    }

    private protected override void Begin()
    {
        // After an error that stops the command, an assignment has no results either.
        bool isLastCommand = MyInvocation.PipelinePosition == MyInvocation.PipelineLength;
        Verdict = new(Quiet) { AreResultsShown = isLastCommand && !FleetOptions.IsStoppedByErrors(this) };
        _failed = new();
    }

    private protected override void Check(EtcdTopology topology) => EtcdImage.For(topology);

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdTopology topology = cluster.Topology;
        RunEvents events = cluster.Events;
        PreflightHost[] hosts = await Task.WhenAll(cluster.Members.Select(selected => PreflightHost.OpenAsync(
            selected,
            StagedMember.Expect(cluster.StagingPath, topology, selected),
            cluster.Hosts.NameOf,
            member =>
            {
                ResolvedSshTarget target = Targets.Resolve(member, topology);
                foreach (string text in target.Notices.Append(ConnectionMessage(target)))
                {
                    events.Verbose($"{member}: {text}");
                }

                return cluster.Hosts.OpenAsync(member, cancellationToken);
            })));
        IReadOnlyList<EtcdHostCheck> rows = await HostPreflight.RunAsync(
            topology, [.. hosts.Select(host => host with { Route = cluster.Route })], new(Generator, StaleData, SkipDiskLatency),
            TimeProvider.System, text => events.Progress(null, text), cancellationToken);
        EtcdTopology tested = _failed!.Mark(topology, rows);
        rows = [.. rows.Select(row => row with { Topology = tested, StagingPath = cluster.StagingPath })];
        cluster.Pipeline.WriteObjects(Detailed ? PreflightSummary.Detailed(rows) : PreflightSummary.Of(rows));
    }
}
