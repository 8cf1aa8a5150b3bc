using EtcdHa.Async;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// Removes the private keys and etcd snapshots from a staging folder. With -All, the cmdlet removes all files that EtcdHa wrote there.
/// </summary>
/// <remarks>
/// <para>By default, the cmdlet removes the members' private keys and the CA key. It keeps the certificates and configurations, so that
/// Test-EtcdMemberFiles can still compare them with the files on the hosts.</para>
/// <para>The CA key cannot be re-created, and you need it to renew certificates. Either use -KeepCaKey, or make sure that a copy of the CA
/// key exists on the first member's host or in secure storage.</para>
/// <para>Repairs, upgrades and CA rotations save etcd snapshots in the staging folder as a precaution. The cmdlet always removes these
/// snapshots, because they hold every secret of the cluster. To keep a snapshot, move it out of the folder first.</para>
/// <para>With -All, the cmdlet also removes the configurations, the certificates and the staging folder's copy of the topology. Files that
/// EtcdHa did not write are kept.</para>
/// </remarks>
/// <example>
/// <summary>See which secrets a staging folder has</summary>
/// <code>Remove-EtcdStaging ./etcd-staging -WhatIf</code>
/// <para>Shows whether the folder has the CA key, the number of member keys, and the names of the snapshots. Removes nothing.</para>
/// </example>
/// <example>
/// <summary>Remove all private keys</summary>
/// <code>Remove-EtcdStaging ./etcd-staging</code>
/// <para>Prompts for confirmation, then removes all private keys.</para>
/// </example>
/// <example>
/// <summary>Keep the key of the CA</summary>
/// <code>Remove-EtcdStaging ./etcd-staging -KeepCaKey -Confirm:$false</code>
/// <para>Removes the members' keys without a prompt.</para>
/// </example>
[Cmdlet(VerbsCommon.Remove, "EtcdStaging", SupportsShouldProcess = true, ConfirmImpact = ConfirmImpact.High,
    DefaultParameterSetName = KeysOnly)]
[OutputType(typeof(string))]
public sealed class RemoveEtcdStagingCommand : PSCmdlet
{
    private const string KeysOnly = "Keys";
    private const string Everything = "All";

    private readonly List<(string Path, string Given)> _folders = [];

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

    /// <summary>Returns the path of every removed file.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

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
                var folder = new StagingFolder(path);
                if (this.ConfirmChange(path, $"{DescribeEffect()}. The folder has {folder.DescribeSecrets()}"))
                {
                    Remove(folder);
                }
            });
        }
    }

    private string DescribeEffect()
    {
        if (All)
        {
            return "Remove configurations, certificates, private keys and safety snapshots";
        }

        return KeepCaKey
            ? "Remove the members' private keys and the safety snapshots"
            : "Remove all private keys (including the CA key) and the safety snapshots";
    }

    private void Remove(StagingFolder folder)
    {
        IReadOnlyList<string> removed = All ? RemoveAll(folder) : folder.RemoveKeys(KeepCaKey);
        foreach (string file in removed)
        {
            WriteVerbose($"{file}: {EtcdChange.Removed}");
        }

        if (PassThru)
        {
            WriteObject(removed, enumerateCollection: true);
        }
    }

    private IReadOnlyList<string> RemoveAll(StagingFolder folder)
    {
        StagingRemoval removal = folder.Remove();
        if (removal.Remaining.Count > 0)
        {
            this.Warn($"These files were kept because EtcdHa did not write them: {string.Join(", ", removal.Remaining)}");
        }

        return removal.Removed;
    }
}
