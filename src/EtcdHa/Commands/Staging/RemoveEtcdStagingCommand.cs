using System.Security;
using EtcdHa.Async;
using EtcdHa.Core.Features.Certificates;
using EtcdHa.Core.Staging;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.Target;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// Removes the private keys and etcd snapshots from a staging folder. With -All, the cmdlet removes all files that EtcdHa wrote there.
/// </summary>
/// <remarks>
/// <para>The cmdlet removes the members' private keys. It keeps the certificates and configurations, so that Test-EtcdMemberFiles can still
/// compare them with the files on the hosts.</para>
/// <para>The cmdlet removes a CA key if you have imported that key, for example with Import-EtcdCertificateAuthority, or if the topology's
/// caKeyHost has the key. It checks that host over SSH. Any other CA key is kept with a warning, and so are the keys of an unfinished CA
/// rotation.</para>
/// <para>Repairs, upgrades, rollbacks and CA rotations save etcd snapshots in the staging folder. The cmdlet keeps the latest one with a
/// warning, because that snapshot undoes the last change. It removes the older ones, because they hold every secret of the cluster.</para>
/// <para>With -All, the cmdlet also removes the configurations, the certificates and the staging folder's copy of the topology. It refuses
/// if it would have to keep a CA key or a snapshot. Files that EtcdHa did not write are kept.</para>
/// </remarks>
/// <example>
/// <summary>See which secrets a staging folder has</summary>
/// <code>Remove-EtcdStaging ./etcd-staging -WhatIf</code>
/// <para>Shows whether the folder has the CA key, the number of member keys, and the names of the snapshots. Removes nothing.</para>
/// </example>
/// <example>
/// <summary>Remove the secrets that you can get back</summary>
/// <code>Remove-EtcdStaging ./etcd-staging</code>
/// <para>Prompts for confirmation, then removes the members' keys, and the CA key if it has another copy.</para>
/// </example>
/// <example>
/// <summary>Keep the key of the CA</summary>
/// <code>Remove-EtcdStaging ./etcd-staging -KeepCaKey -Confirm:$false</code>
/// <para>Removes the members' keys without a prompt.</para>
/// </example>
/// <example>
/// <summary>Delete the folder of a cluster that no longer exists</summary>
/// <code>Remove-EtcdStaging ./etcd-staging -All -AllowCaKeyLoss -AllowSnapshotLoss</code>
/// <para>Also removes the only copy of the CA key, and the latest snapshot.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdStaging", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = KeysOnly)]
[OutputType(typeof(string))]
public sealed class RemoveEtcdStagingCommand : AsyncCmdlet
{
    private const string KeysOnly = "Keys";
    private const string Everything = "All";
    private const string NoOtherCopy = "no other copy is known";

    private readonly List<(string Path, string Given)> _folders = [];
    private readonly List<(StagingFolder Folder, string Given)> _existing = [];

    /// <summary>The staging folder, or a topology file that has its staging folder next to it.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath")]
    [ValidateNotNullOrEmpty]
    public string StagingPath { get; set; } = "";

    /// <summary>Keeps the CA's key.</summary>
    [Parameter(ParameterSetName = KeysOnly)]
    public SwitchParameter KeepCaKey { get; set; }

    /// <summary>
    /// Removes all files that EtcdHa wrote in the staging folder, including the certificates, configurations and topology.
    /// </summary>
    [Parameter(Mandatory = true, ParameterSetName = Everything)]
    public SwitchParameter All { get; set; }

    /// <summary>
    /// Also removes a CA key that has no known other copy. Without that key, you cannot renew certificates or finish a CA rotation.
    /// </summary>
    [Parameter]
    public SwitchParameter AllowCaKeyLoss { get; set; }

    /// <summary>Also removes the latest safety snapshot, which undoes the last repair, upgrade or rollback.</summary>
    [Parameter]
    public SwitchParameter AllowSnapshotLoss { get; set; }

    /// <summary>The SSH user name and password. They are used to check that the topology's caKeyHost has the CA key.</summary>
    [Parameter, Credential]
    public PSCredential? Credential { get; set; }

    /// <summary>The password for sudo. The default is the password of -Credential.</summary>
    [Parameter]
    public SecureString? SudoPassword { get; set; }

    /// <summary>The passphrase of encrypted SSH private keys. By default, the cmdlet prompts for it when a key needs one.</summary>
    [Parameter]
    public SecureString? KeyPassphrase { get; set; }

    /// <summary>Returns the path of every removed file.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        if (KeepCaKey)
        {
            this.RefuseParameter(nameof(AllowCaKeyLoss), "with -KeepCaKey");
        }
    }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.Attempt(StagingPath, () =>
        {
            // EndProcessing removes the files, because the previous cmdlet may still need them for more members.
            string given = FilePaths.New(this, StagingPath);
            string path = FilePaths.New(this, MemberCommand.StagingFolderAt(given));
            if (!_folders.Exists(f => f.Path == path))
            {
                _folders.Add((path, path == given ? StagingPath : path));
            }
        });
    }

    /// <inheritdoc/>
    protected override void EndProcessing()
    {
        foreach ((string path, string given) in _folders)
        {
            this.Attempt(given, () =>
            {
                // Without an error, a user who mistyped the path would believe that the keys had been removed.
                FilePaths.Existing(this, given, literal: true);
                _existing.Add((new StagingFolder(path), given));
            });
        }

        base.EndProcessing();
    }

    private protected override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach ((StagingFolder folder, string given) in _existing)
        {
            await pipeline.AttemptAsync(given, () => RemoveAsync(folder, pipeline, cancellationToken));
        }
    }

    private async Task RemoveAsync(StagingFolder folder, IPipeline pipeline, CancellationToken cancellationToken)
    {
        folder.RefuseHostsFolder();
        LastCopies lastCopies = new(folder) { MayLoseCaKey = AllowCaKeyLoss, MayLoseSnapshot = AllowSnapshotLoss };
        string reason = KeepCaKey ? NoOtherCopy : await LookForCaKeyAsync(folder, lastCopies, pipeline, cancellationToken);
        if (All)
        {
            lastCopies.RequireNone();
        }

        IReadOnlyList<string> keys = [.. lastCopies.CaKeys.Except(KeepCaKey ? folder.CaKeyPaths : [])];
        IReadOnlyList<string> snapshots = lastCopies.Snapshots;
        string except = keys.Count + snapshots.Count == 0 ? "" : $", except {lastCopies.Names([.. keys, .. snapshots])}";
        if (!await pipeline.ShouldProcessAsync(folder.Path, $"{DescribeEffect()}{except}. The folder has {folder.DescribeSecrets()}"))
        {
            return;
        }

        IReadOnlyList<string> removed = All ? RemoveAll(folder, lastCopies, pipeline) : folder.RemoveKeys(KeepCaKey, lastCopies);
        foreach (string file in removed)
        {
            pipeline.WriteVerbose($"{file}: {EtcdChange.Removed}");
        }

        if (keys.Count > 0)
        {
            pipeline.WriteWarning($"The CA key was kept in {folder.Path} ({lastCopies.Names(keys)}), because {reason}. "
                + "To delete it anyway, add -AllowCaKeyLoss.");
        }

        if (snapshots.Count > 0)
        {
            pipeline.WriteWarning($"The undo of the last change was kept in {folder.Path} ({lastCopies.Names(snapshots)}). "
                + "It holds every secret of the cluster. To delete it, add -AllowSnapshotLoss.");
        }

        if (PassThru)
        {
            pipeline.WriteObjects(removed);
        }
    }

    // Queries the caKeyHost only if its answer decides. Returns the reason for the CA keys that remain last copies.
    private async Task<string> LookForCaKeyAsync(
        StagingFolder folder, LastCopies lastCopies, IPipeline pipeline, CancellationToken cancellationToken)
    {
        if (lastCopies.IsRotating)
        {
            return "a CA rotation is unfinished";
        }

        string holderName = "the caKeyHost";
        try
        {
            EtcdTopology? topology = lastCopies.CaKeys.Contains(folder.CaKeyPath) ? StagedTopology.Find(folder.Path) : null;
            if (topology?.Members.FirstOrDefault(topology.HasCaKey) is not { } holder)
            {
                return NoOtherCopy;
            }

            holderName = holder.Name;
            SshTargetResolver targets = SshParameters.Targets(Credential, SudoPassword, KeyPassphrase, WorkToken);
            using SshConnectionLease connections = SshConnectionLease.Unshared();
            ListedHosts connector = connections.Connector(pipeline, ListedHosts.NamesIn(topology));
            await using ClusterWork cluster = new(topology, [holder], folder.Path, 1, "Checking the CA key", pipeline, connector, targets);
            lastCopies.KeyOnHost = await HostCaKey.FindAsync(cluster.Hosts, topology, holder, folder, cancellationToken);
            return lastCopies.KeyOnHost is null ? $"{holder} does not have that key" : NoOtherCopy;
        }
        catch (EtcdHaException e)
        {
            return $"{holderName} could not be checked: {e.Message.TrimEnd('.')}";
        }
    }

    private string DescribeEffect()
    {
        if (All)
        {
            return "Remove configurations, certificates, private keys and safety snapshots";
        }

        return KeepCaKey ? "Remove the members' private keys and the safety snapshots" : "Remove all private keys and the safety snapshots";
    }

    private static IReadOnlyList<string> RemoveAll(StagingFolder folder, LastCopies lastCopies, IPipeline pipeline)
    {
        StagingRemoval removal = folder.Remove(lastCopies);
        if (removal.Remaining.Count > 0)
        {
            pipeline.WriteWarning($"These files were kept because EtcdHa did not write them: {string.Join(", ", removal.Remaining)}");
        }

        return removal.Removed;
    }
}
