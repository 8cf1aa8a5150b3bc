using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Shows staging folders: whose they are, which private keys and snapshots they hold, when their certificates end.</summary>
/// <remarks>
/// <para>A staging folder is where a cluster's configurations, certificates and keys are made before they are copied to the hosts. What it
/// writes binds to every cmdlet that wants a topology and a staging folder.</para>
/// </remarks>
/// <example>
/// <summary>Where is my cluster's state?</summary>
/// <code>Get-EtcdStaging</code>
/// <para>One row for each staging folder in the current location.</para>
/// </example>
/// <example>
/// <summary>Go on with what a folder holds</summary>
/// <code>Get-EtcdStaging ./etcd-staging | Test-EtcdClusterHealth</code>
/// <para>The health of the cluster that the folder belongs to.</para>
/// </example>
[Cmdlet(VerbsCommon.Get, "EtcdStaging")]
[OutputType(typeof(EtcdStaging))]
public sealed class GetEtcdStagingCommand : PSCmdlet
{
    /// <summary>Staging folders; wildcards are allowed. Default: all in the current location.</summary>
    [Parameter(Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [Alias("PSPath")]
    [SupportsWildcards, ValidateNotNullOrEmpty, PSDefaultValue(Help = "all in the current location")]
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
                FilePaths.Existing(this, path, isLiteral).ToList().ForEach(Show);
            });
        }
    }

    private void Show(string folder) => this.Attempt(folder, () => WriteObject(StagingContent.Of(folder)));
}
