using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Engine;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Copies what an API server needs to reach etcd to control plane hosts: the CA's certificate and the API servers' client
/// certificate with its key.</summary>
/// <remarks>
/// <para>Exactly three files: etcd/ca.crt (0644), apiserver-etcd-client.crt (0644) and apiserver-etcd-client.key (0600), owned by root,
/// below /etc/kubernetes/pki or -CertificatesDirectory. The CA's key is never copied. They are staged, verified and renamed in as by
/// Copy-EtcdMemberFiles; files that are already right are left alone.</para>
/// <para>The client certificate is the first member's, or that of the member -Member names: every member's is as good. Before a host is
/// connected to, chain, key, validity and usage are checked. A host that holds another etcd CA is refused without -Force: its API server
/// may use the etcd that goes with it.</para>
/// <para>Each host that has the files is recorded as a control plane host in the topology file and in the staging folder. Certificate
/// renewal, CA rotation, status and reports then include it. To remove a host, delete it from controlPlane in the topology file. To
/// remove the last one, write controlPlane: [].</para>
/// </remarks>
/// <example>
/// <summary>Hand the cluster to a control plane</summary>
/// <code>$topology | Copy-EtcdClientFiles -SshTarget ubuntu@10.0.0.10, ubuntu@10.0.0.11, ubuntu@10.0.0.12</code>
/// <para>Copies to three hosts at once; one row a host.</para>
/// </example>
/// <example>
/// <summary>Then see that a host reaches every member with it</summary>
/// <code>$topology | Copy-EtcdClientFiles -SshTarget ubuntu@10.0.0.10 | Test-EtcdClusterHealth -From ubuntu@10.0.0.10 -Client
/// ApiServer</code>
/// <para>Asks every member from that host, as the API server's client.</para>
/// </example>
[Cmdlet(VerbsCommon.Copy, "EtcdClientFiles", SupportsShouldProcess = true)]
[OutputType(typeof(EtcdClientFiles))]
public sealed class CopyEtcdClientFilesCommand : SshCommand
{
    private readonly object _recording = new();
    private string? _directory;

    /// <summary>The topology, or the result of any earlier step, which carries it.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true), ValidateNotNull]
    [TopologyTransformation]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>The control plane's hosts: [user@]host[:port], or what New-EtcdSshTarget makes. Settings left out are the
    /// topology's. Default: the control plane hosts that the topology lists.</summary>
    [Parameter(Position = 0), Alias("ComputerName"), ValidateNotNullOrEmpty, PSDefaultValue(Help = "the topology's control plane hosts")]
    [ArgumentCompleter(typeof(SshHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[]? SshTarget { get; set; }

    /// <summary>The certificates directory on the control plane's hosts, absolute. It is recorded in the topology.</summary>
    [Parameter, ValidateNotNullOrEmpty, PSDefaultValue(Help = "the topology's, or /etc/kubernetes/pki")]
    public string? CertificatesDirectory { get; set; }

    /// <summary>Replaces an etcd CA certificate on a host that is another one.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>How many hosts are worked on at the same time. Results come as hosts are done, not in the order of the input.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    private protected override void Begin()
    {
        if (CertificatesDirectory is { } directory)
        {
            this.Require(directory, () => _directory = ClientSteps.CertificatesDirectory(directory));
        }
    }

    private protected override void Check(EtcdTopology topology)
    {
        if (SshTarget is null)
        {
            ControlPlaneRules.RequireHosts(topology);
        }

        ControlPlaneRules.RequireOneDirectory(topology, Hosts(topology), DirectoryOf(topology));
    }

    // Asked about one host at a time, when all input is there.
    private protected override string? Effect => null;

    private protected override StagingUse Staging => StagingUse.Needed;

    // One client certificate a cluster: the first of the members chosen.
    private protected override bool IsPerTopology => true;

    private protected override async Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken)
    {
        var copies = new List<(MemberWork Work, EtcdSshTarget Host, ResolvedSshTarget Target)>();
        foreach ((MemberWork work, EtcdSshTarget host, ResolvedSshTarget target) in members.SelectMany(Copies))
        {
            string effect = $"Copy ca.crt and the API server's client certificate of {work.Member}";
            if (await pipeline.ShouldProcessAsync(target.ToString(), effect))
            {
                copies.Add((work, host, target));
            }
        }

        // All are checked before the first host is connected to; read again then, so that keys are not kept in memory.
        foreach (MemberWork work in copies.Select(c => c.Work).Distinct())
        {
            Read(work);
        }

        ISshConnector connector = Connector(pipeline);

        // Only the members' hosts show whether the staging folder still has the cluster's CA.
        foreach (MemberWork work in copies.Select(c => c.Work).Distinct().Where(w => w.Topology.ClusterId is not null))
        {
            await using var cluster = new ClusterWork(
                work.Topology, [], work.StagingPath, ThrottleLimit, "Inspecting the members", pipeline, connector, Targets);
            await cluster.GuardAsync(new(ClusterOperation.ConfigureClients, []), run: null, cancellationToken);
        }

        await HostFanOut.RunAsync(
            pipeline,
            "Copying client files",
            copies,
            copy => copy.Target.ToString(),
            ThrottleLimit,
            async (copy, output, token) =>
            {
                output.Log.Verbose(Reaching(copy.Target));
                var run = new HostRun(ThisRun.On(copy.Work.Topology), output.Log);
                await using HostSession session = await HostSession.OpenAsync(
                    connector, copy.Target, run, token, output.Log);
                EtcdTopology topology = copy.Work.Topology;
                EtcdClientFiles files = await ClientFilesCopier.CopyAsync(
                    session, topology, Read(copy.Work), DirectoryOf(topology), Force, new StepTools(output.Log), token);
                output.Write(files with { Topology = Record(copy.Work, copy.Host, output.Log.Warning) });
                await session.EndEarlierRunAsync(token);
            },
            cancellationToken);
    }

    private IReadOnlyList<EtcdSshTarget> Hosts(EtcdTopology topology) => SshTarget ?? topology.ControlPlaneHosts();

    private string DirectoryOf(EtcdTopology topology) => _directory ?? topology.ControlPlaneCertificatesDirectory;

    private IEnumerable<(MemberWork Work, EtcdSshTarget Host, ResolvedSshTarget Target)> Copies(MemberWork work) => Hosts(work.Topology)
        .Select(host => (work, host, Target: Targets.Resolve(host, work.Topology))).DistinctBy(copy => copy.Target.ToString());

    // Each host is recorded as soon as it has the files, so that an interrupted run does not lose it.
    private EtcdTopology Record(MemberWork work, EtcdSshTarget host, Action<string> warn)
    {
        lock (_recording)
        {
            TopologyRecorder.Record(work.Topology, work.StagingPath, copy => With(copy, [host]), warn);
        }

        // All results carry the same topology, so that the next cmdlet in the pipeline sees one cluster.
        return With(work.Topology, Hosts(work.Topology));

        EtcdTopology With(EtcdTopology copy, IReadOnlyList<EtcdSshTarget> hosts)
        {
            copy = copy with
            {
                ControlPlane = copy.ControlPlane ?? work.Topology.ControlPlane,
                ControlPlaneCertificatesDirectory = DirectoryOf(work.Topology),
            };

            // A listed host stays as each copy has it: the operator's file may use relative paths.
            return copy.WithControlPlaneHosts(hosts.Where(h => SshTarget is not null || copy.FindControlPlaneHost(h) is null));
        }
    }

    private static StagedClient Read(MemberWork work)
        => StagedMember.ReadClient(work.StagingPath, work.Topology, work.Member, DateTimeOffset.UtcNow);
}
