using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Gets the SSH host keys and fingerprints of hosts so that you can verify them.</summary>
/// <remarks>
/// <para>The cmdlet reads the host keys without logging in, and never writes to known_hosts. It returns one object for each key (Ed25519,
/// ECDSA and RSA). The object has the key's SHA-256 fingerprint and the key's status in known_hosts: Known, Unknown, Changed or Revoked. An
/// SSH host certificate can also have the status Invalid.</para>
/// <para>If a host has an SSH host certificate, the cmdlet returns an additional object for the certificate. The CaFingerprint property
/// identifies the CA that signed the certificate. The Principals property lists the hosts that the certificate is valid for. ValidAfter and
/// ValidBefore give its validity period. If the certificate is not accepted, the Problem property gives the reason.</para>
/// <para>The KnownHostsLine property holds a line that you can add to known_hosts. For a certificate, this line makes SSH trust the CA, not
/// just one host key. Before you add such a line, ask the CA's owner for the CA's fingerprint and compare it with CaFingerprint.</para>
/// <para>The keys are received over the network and are not verified. Before you add a key to known_hosts, run 'cat
/// /etc/ssh/ssh_host_*_key.pub | ssh-keygen -lf -' on the host's console and compare the fingerprints.</para>
/// <para>The cmdlet opens a separate connection for each key. Since OpenSSH 9.8, sshd temporarily blocks a client that repeatedly connects
/// without logging in (PerSourcePenalties). If you have run the cmdlet several times in a row, wait a minute before you connect
/// again.</para>
/// <para>If the connection goes through jump hosts, the cmdlet verifies their host keys and logs in to them. It does not log in to the
/// target host.</para>
/// <para>The cmdlet takes its SSH settings from these sources, in order of precedence: the SSH target, the topology, and ~/.ssh/config. If
/// those settings pin a host key fingerprint, the cmdlet does not read known_hosts. Instead, it reports the key with the pinned fingerprint
/// as Known.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Get the keys of all hosts in a cluster</summary>
/// <code>Get-EtcdSshHostKey ./etcd.yaml</code>
/// <para>Shows host, type, fingerprint and status of every key.</para>
/// </example>
/// <example>
/// <summary>Get the keys of specific hosts</summary>
/// <code>'10.0.0.6', 'ubuntu@10.0.0.7:2222' | Get-EtcdSshHostKey</code>
/// <para>No topology is needed.</para>
/// </example>
/// <example>
/// <summary>Get the lines to add to known_hosts</summary>
/// <code>Get-EtcdSshHostKey ubuntu@10.0.0.6:2222 | Select-Object -ExpandProperty KnownHostsLine</code>
/// <para>Add the lines to known_hosts after you have verified the fingerprints.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdSshHostKey", DefaultParameterSetName = ByCluster)]
[OutputType(typeof(EtcdSshHostKey))]
public sealed class GetEtcdSshHostKeyCommand : AsyncCmdlet
{
    private const string ByTargets = "Target";
    private const string ByCluster = "Cluster";

    private readonly List<(string Name, Func<SshTargetResolver, ResolvedSshTarget> Resolve)> _hosts = [];

    /// <summary>The hosts, as [user@]host[:port] or objects from New-EtcdSshTarget.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = ByTargets)]
    [ValidateNotNull]
    [ArgumentCompleter(typeof(MemberHostCompleter))]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget[] SshTarget { get; set; } = [];

    /// <summary>The topology, or the path of a topology file. The cmdlet gets the SSH host keys of every member's host.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = ByCluster)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true)]
    public EtcdTopology Topology { get; set; } = null!;

    /// <summary>The maximum number of hosts to query in parallel.</summary>
    [Parameter, ValidateRange(1, 1024)]
    public int ThrottleLimit { get; set; } = HostFanOut.DefaultThrottleLimit;

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
        if (ParameterSetName == ByCluster)
        {
            EtcdTopology topology = Topology;
            foreach (EtcdMember member in topology.Members)
            {
                _hosts.Add((member.Name, resolver => resolver.Resolve(member, topology)));
            }
        }
        else
        {
            foreach (EtcdSshTarget target in SshTarget)
            {
                _hosts.Add((target.ToString(), resolver => resolver.Resolve(target)));
            }
        }
    }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        var resolver = new SshTargetResolver(SshEnvironment.Current(), stopping: WorkToken);
        using SshConnectionLease connections = SshConnectionLease.Unshared();
        ISshConnector hops = connections.Connector(pipeline, hosts: []);
        await HostFanOut.RunAsync(
            pipeline,
            "Getting SSH host keys",
            _hosts,
            host => host.Name,
            ThrottleLimit,
            async (host, output, token) =>
            {
                ResolvedSshTarget resolved = host.Resolve(resolver);
                foreach (string notice in resolved.Notices)
                {
                    pipeline.WriteVerbose($"{host.Name}: {notice}");
                }

                pipeline.WriteVerbose($"{host.Name}: querying {resolved.ToPath()}");
                output.WriteAll(await SshHostKeyScanner.ScanAsync(resolved, hops, token));
            },
            cancellationToken);
    }
}
