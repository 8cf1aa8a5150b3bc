using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Checks whether a control plane was told of the members that the topology has.</summary>
/// <remarks>
/// <para>One row an endpoint that is named by an API server's manifest or by kubeadm's configuration, and one a member that is missing
/// there: Ok, Missing, NotMember (it has left, or is of another cluster), WrongPort, NotHttps. Where an API server runs with other
/// endpoints than its manifest has, those are shown, too. Nothing is changed; Update-EtcdExternalConfig mends what is wrong.</para>
/// <para>kubeadm's configuration is the ConfigMap kubeadm-config, read through kubectl on one of the hosts; -KubeadmConfigPath names a file
/// in its place. Whether the members answer an API server is told by Test-EtcdClusterHealth -From HOST -Client ApiServer.</para>
/// <para>The hosts are the topology's control plane hosts, which Copy-EtcdClientFiles records.</para>
/// </remarks>
/// <example>
/// <summary>Is a member missing, or one named that has left?</summary>
/// <code>$topology | Test-EtcdExternalConfig | Where-Object State -NE Ok</code>
/// <para>What is not right, if anything.</para>
/// </example>
/// <example>
/// <summary>Fail a nightly job when it is wrong</summary>
/// <code>if (-not ($topology | Test-EtcdExternalConfig -Quiet)) { exit 1 }</code>
/// <para>One Boolean for all hosts.</para>
/// </example>
[Cmdlet(VerbsDiagnostic.Test, "EtcdExternalConfig", DefaultParameterSetName = Rows)]
[OutputType(typeof(EtcdExternalEndpoint), ParameterSetName = [Rows])]
[OutputType(typeof(bool), ParameterSetName = [OneBoolean])]
public sealed class TestEtcdExternalConfigCommand : SshCommand
{
    private const string Rows = "Rows";
    private const string OneBoolean = "Quiet";

    private string? _kubeadmConfig;

    /// <summary>Shows only what concerns these members, and endpoints of nobody. Wildcards are allowed.</summary>
    [Parameter, SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "all members")]
    [ArgumentCompleter(typeof(MemberCompleter))]
    public override string[]? Member { get; set; }

    /// <summary>A file with kubeadm's ClusterConfiguration on the workstation, taken literally. Default: the control plane's
    /// ConfigMap.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the control plane's ConfigMap")]
    public string? KubeadmConfigPath { get; set; }

    /// <summary>Gives one Boolean instead of rows: true when everything that was found is right, and every host could be looked
    /// at.</summary>
    [Parameter(Mandatory = true, ParameterSetName = OneBoolean)]
    public SwitchParameter Quiet { get; set; }

    /// <summary>How many hosts are looked at at the same time.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected override string? Effect => null;

    private protected override void Check(EtcdTopology topology) => ControlPlaneRules.RequireHosts(topology);

    private protected override void Begin()
        => this.Require(KubeadmConfigPath, () => _kubeadmConfig = FilePaths.NewOrNull(this, KubeadmConfigPath));

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        ISshConnector connector = Connector(pipeline);
        KubeadmConfigText? file = _kubeadmConfig is null ? null : TopologyStore.LoadKubeadmConfig(_kubeadmConfig);
        int right = 0;
        IGrouping<EtcdTopology, EtcdMember>[] clusters = [.. members.GroupBy(w => w.Topology, w => w.Member)];
        foreach (IGrouping<EtcdTopology, EtcdMember> cluster in clusters)
        {
            int told = 0;
            await HostFanOut.RunAsync(
                pipeline,
                "Looking at the control plane",
                cluster.Key.ControlPlaneHosts(),
                host => host.ToString(),
                ThrottleLimit,
                async (host, output, token) =>
                {
                    ResolvedSshTarget target = Targets.Resolve(host, cluster.Key);
                    await using HostSession session = await HostSession.OpenAsync(connector, target, null, token, output.Log);
                    (_, IReadOnlyList<EtcdExternalEndpoint> rows) = await ControlPlaneInspector.OfApiServerAsync(
                        session, cluster.Key, token);
                    string? kubeadm = file?.Text ?? (await session.QueryAsync(KubeadmConfigMap.Query, token))?.Text;

                    // One configuration for all hosts.
                    if (kubeadm is not null && Interlocked.Exchange(ref told, 1) == 0)
                    {
                        string source = file?.Source ?? KubeadmConfigMap.Name;
                        rows = [.. rows, .. await ControlPlaneInspector.OfKubeadmAsync(session, cluster.Key, kubeadm, source, token)];
                    }

                    rows = [.. rows.Where(r => r.EndpointOf is null || cluster.Contains(r.EndpointOf))];
                    Interlocked.Add(ref right, rows.All(r => r.State == EtcdExternalState.Ok) ? 1 : 0);
                    if (!Quiet)
                    {
                        output.WriteAll(rows);
                    }
                },
                cancellationToken);
            if (told == 0)
            {
                pipeline.WriteWarning(
                    "None of the hosts could read kubeadm's configuration with kubectl; -KubeadmConfigPath names a file in its place.");
            }
        }

        if (Quiet)
        {
            pipeline.WriteObject(right == clusters.Sum(cluster => cluster.Key.ControlPlaneHosts().Count));
        }
    }
}
