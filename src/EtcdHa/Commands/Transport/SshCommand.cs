using System.Security;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Cluster.Safety;
using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Commands;

/// <summary>
/// The base class of cmdlets that connect to hosts over SSH. The cmdlets in a pipeline share one connection per host, which closes when the
/// pipeline ends.
/// </summary>
public abstract class SshCommand : MemberCommand
{
    private SshTargetResolver? _targets;
    private SshConnectionLease? _connections;

    /// <summary>
    /// The topology, the path of a topology file, or the result of an earlier command that contains the topology. The default is the file
    /// etcd.yaml in the current location.
    /// </summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull, TopologyTransformation, PSDefaultValue(Help = "./etcd.yaml")]
    public override EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The SSH user name and password. They apply to every host that has no password in its own SSH settings. The cmdlet tries the SSH keys
    /// first, and then tries the password once per host. The password is also used for sudo. It is not sent to jump hosts.
    /// </summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>True if the cmdlet is read-only or was called with -WhatIf.</summary>
    private protected bool IsDryRun { get; private set; }

    private protected SshTargetResolver Targets
        => _targets ??= new SshTargetResolver(SshEnvironment.Current(), SshParameters.Secrets(Credential, SudoPassword, KeyPassphrase));

    /// <summary>The SSH connections that the cmdlets of the pipeline share.</summary>
    private protected SshConnectionLease Connections => _connections!;

    /// <inheritdoc/>
    protected sealed override void BeginProcessing()
    {
        base.BeginProcessing();
        _connections = RunspaceConnections.Take();
        IsDryRun = !MyInvocation.MyCommand.Parameters.ContainsKey("WhatIf") || this.IsWhatIf();
        Begin();
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _connections?.Dispose();
    }

    /// <summary>Validates the parameters before the first input. Runs on the pipeline thread.</summary>
    private protected virtual void Begin()
    {
    }

    /// <summary>The request that <see cref="Core.Engine.ClusterGuard"/> checks; null if the cmdlet changes nothing.</summary>
    private protected virtual ChangeRequest? ChangeOf(IReadOnlyList<EtcdMember> members) => null;

    private protected virtual Task GuardAsync(ClusterWork cluster, CancellationToken cancellationToken)
        => ChangeOf(cluster.Members) is { } request
            ? cluster.GuardAsync(request, IsDryRun ? null : ThisRun, cancellationToken)
            : Task.CompletedTask;

    private protected string ConnectionMessage(ResolvedSshTarget target) =>
        _connections!.IsConnected(target) ? $"using the open connection to {target}" : $"connecting to {target.ToPath()}";
}
