using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Lists staging folders, and shows each folder's cluster, private keys, snapshots and certificate expiration dates.</summary>
/// <remarks>
/// <para>A staging folder is a folder on the workstation. It holds a cluster's configurations, certificates and keys before they are copied
/// to the hosts. You can pipe the output of Get-EtcdStaging to any cmdlet that takes a topology and a staging folder.</para>
/// </remarks>
/// <example>
/// <summary>Find staging folders</summary>
/// <code>Get-EtcdStaging</code>
/// <para>Returns one row for each staging folder in the current location.</para>
/// </example>
/// <example>
/// <summary>Check the cluster of a staging folder</summary>
/// <code>Get-EtcdStaging ./etcd-staging | Test-EtcdClusterHealth</code>
/// <para>Returns the health of the cluster that the folder belongs to.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdStaging")]
[OutputType(typeof(EtcdStaging))]
public sealed class GetEtcdStagingCommand : PSCmdlet
{
    /// <summary>The staging folders, or topology files that have their staging folder next to them. Wildcards are allowed. The default is
    /// all staging folders in the current location.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath")]
    [SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "all staging folders in the current location")]
    public string[]? StagingPath { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (StagingPath is null)
        {
            this.Attempt(null, () => Directory.EnumerateDirectories(FilePaths.New(this, ".")).Order(StringComparer.Ordinal)
                .Where(folder => File.Exists(new StagingFolder(folder).TopologyPath)).ToList().ForEach(Show));
            return;
        }

        foreach (string path in StagingPath)
        {
            this.Attempt(path, () =>
            {
                bool isLiteral = Directory.Exists(FilePaths.New(this, path));
                FilePaths.Existing(this, path, isLiteral).Select(MemberCommand.StagingFolderAt).ToList().ForEach(Show);
            });
        }
    }

    private void Show(string folder) => this.Attempt(folder, () => WriteObject(StagingContent.Of(folder)));
}
