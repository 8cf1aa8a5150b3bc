using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Checks whether the control plane's etcd endpoints match the topology.</summary>
/// <remarks>
/// <para>The cmdlet returns one row for each etcd endpoint in an API server's manifest or in the kubeadm configuration. It also returns one
/// row for each member that is missing from those endpoints. The State of a row is Ok, Missing, NotMember, WrongPort or NotHttps. NotMember
/// means that the endpoint refers to a removed member or to a member of another cluster. If a running API server uses endpoints that differ
/// from its manifest, the endpoints in use are also shown.</para>
/// <para>The cmdlet changes nothing. Use Update-EtcdExternalConfig to fix the endpoints.</para>
/// <para>The cmdlet checks the control plane hosts that are listed in the topology. Copy-EtcdClientFiles adds hosts to that list.</para>
/// <para>To get the kubeadm configuration, the cmdlet runs kubectl on one of these hosts and reads the kubeadm-config ConfigMap. To read
/// the configuration from a file instead, use -KubeadmConfigPath.</para>
/// <para>Use -KubeadmConfigPath before kubeadm init. The cmdlet then needs no API server. It also checks caFile, certFile and keyFile on
/// each listed host, and returns rows with the Source ClientFile and the State Ok or Invalid. If the topology lists no control plane host,
/// the cmdlet checks the client files in the staging folder instead, and resolves host names on the workstation.</para>
/// <para>An endpoint that leads from the control plane host to the running cluster, such as a load balancer, has the state Ok.</para>
/// <para>To test whether an API server can reach the members, run Test-EtcdClusterHealth -From HOST -Client ApiServer.</para>
/// <para>Each result has the property Passed. Failed checks also cause one non-terminating error, after the results. With -Quiet, the
/// cmdlet returns one Boolean instead of both.</para>
/// <para>See about_EtcdHa_AddRemoveMember.</para>
/// </remarks>
/// <example>
/// <summary>Find missing or outdated endpoints</summary>
/// <code>Test-EtcdExternalConfig ./etcd.yaml -ErrorAction Continue | Where-Object State -NE Ok</code>
/// <para>Returns only the endpoints that have a problem.</para>
/// </example>
/// <example>
/// <summary>Check a configuration before kubeadm init</summary>
/// <code>Test-EtcdExternalConfig ./etcd.yaml -KubeadmConfigPath ./kubeadm-config.yaml</code>
/// <para>Checks the endpoints in the file, and the client files that the file names.</para>
/// </example>
/// <example>
/// <summary>Fail a nightly job if an endpoint is wrong</summary>
/// <code>if (-not (Test-EtcdExternalConfig ./etcd.yaml -Quiet)) { exit 1 }</code>
/// <para>With -Quiet, the cmdlet returns a single Boolean, which is $true if the endpoints are correct on all hosts.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdExternalConfig", DefaultParameterSetName = RowsSet)]
[OutputType(typeof(EtcdExternalEndpoint), ParameterSetName = [RowsSet])]
[OutputType(typeof(bool), ParameterSetName = [QuietSet])]
public sealed class TestEtcdExternalConfigCommand : ClusterCommand
{
    private const string RowsSet = "Rows";
    private const string QuietSet = "Quiet";

    private string? _kubeadmConfig;

    /// <summary>
    /// The members whose etcd endpoints are returned. Endpoints that belong to no member are always included. Wildcards
    /// are allowed.
    /// </summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "all members")]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public override string[]? Member { get; set; }

    /// <summary>
    /// The path of a local file with the kubeadm ClusterConfiguration. Wildcards are not expanded. By default, the ConfigMap of the control
    /// plane is read.
    /// </summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the control plane's ConfigMap")]
    public string? KubeadmConfigPath { get; set; }

    /// <summary>
    /// Returns a single Boolean instead of one result per etcd endpoint. The value is $true if every control plane host was inspected and
    /// every endpoint has the state Ok.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = QuietSet)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>Hides -FailedMembers, because piped results do not select the members that this cmdlet checks.</summary>
    public override EtcdFailedMember[]? FailedMembers { get; set; }

    private protected override string Activity => "Inspecting the control plane";

    private protected override StagingUse Staging => StagingUse.IfPresent;

    private protected override void Check(EtcdTopology topology)
    {
        if (KubeadmConfigPath is null)
        {
            ControlPlaneRules.RequireHosts(topology);
        }
    }

    private protected override void Begin()
    {
        Verdict = new(Quiet);
        this.Require(KubeadmConfigPath, () => _kubeadmConfig = FilePaths.NewOrNull(this, KubeadmConfigPath));
    }

    private protected override async Task RunAsync(ClusterWork cluster, CancellationToken cancellationToken)
    {
        EtcdTopology topology = cluster.Topology;
        KubeadmConfigText? file = _kubeadmConfig is null ? null : TopologyFiles.LoadKubeadmConfig(_kubeadmConfig);
        KubeadmFileCheck? check = file is null ? null : new(topology, new(cluster.StagingPath), file, DateTimeOffset.UtcNow);
        cluster.Pipeline.WriteObjects([.. check?.CheckStructure() ?? []]);
        await using ControlPlaneHosts controlPlane = new(cluster.Context) { IsReadOnly = true };
        int inspectedHosts = 0;
        int kubeadmInspected = 0;
        await HostFanOut.RunAsync(
            cluster.Pipeline,
            Activity,
            topology.ControlPlaneHosts(),
            host => host.ToString(),
            ThrottleLimit,
            async (host, output, token) =>
            {
                ControlPlaneHost opened = await (await controlPlane.OpenAsync(host, token)).InspectAsync([], token);
                HostSession session = opened.Session;
                List<EtcdExternalEndpoint> rows = [];
                if (file is null || opened.ApiServer.Exists)
                {
                    rows.AddRange(await opened.CompareEndpointsAsync(topology, token));
                }

                if (check is not null)
                {
                    rows.AddRange(await check.CheckClientFilesAsync(session, token));
                }

                string? kubeadm = file?.Text ?? (await session.QueryAsync(KubeadmConfigMap.Query, token))?.Text;

                // All control plane hosts share one kubeadm configuration, so report it only once.
                if (kubeadm is not null && Interlocked.Exchange(ref kubeadmInspected, 1) == 0)
                {
                    ObservedExternalEtcd etcd = ObservedExternalEtcd.Read(kubeadm, file?.Source ?? KubeadmConfigMap.Name);
                    rows.AddRange(await opened.Endpoints.CompareAsync(topology, EtcdExternalSource.KubeadmConfig, etcd, token));
                }

                Interlocked.Increment(ref inspectedHosts);
                output.WriteAll(rows.Where(IsSelected));
            },
            cancellationToken);
        if (check is null && kubeadmInspected == 0)
        {
            cluster.Pipeline.WriteWarning(
                "No host could read the kubeadm configuration with kubectl. Use -KubeadmConfigPath to check a file instead.");
        }
        else if (check is not null && kubeadmInspected == 0)
        {
            cluster.Pipeline.WriteWarning(
                "The client files and any load balancer were not checked on a control plane host. Copy-EtcdClientFiles copies the files, "
                    + "and lists the host.");
            cluster.Pipeline.WriteObjects([.. (await check.CheckOnWorkstationAsync(cancellationToken)).Where(IsSelected)]);
        }

        if (inspectedHosts < topology.ControlPlaneHosts().Count)
        {
            Verdict!.MarkIncomplete();
        }

        bool IsSelected(EtcdExternalEndpoint row) => row.EndpointMember is null || cluster.Members.Contains(row.EndpointMember);
    }
}
