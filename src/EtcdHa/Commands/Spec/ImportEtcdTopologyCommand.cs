using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Reads and validates a topology file.</summary>
/// <remarks>
/// <para>The file is YAML. Editors can use etcd-topology.schema.json for validation and completion. An unknown, misspelled, duplicate or
/// wrongly typed field causes an error with its line and column.</para>
/// <para>The cmdlet runs the same checks as New-EtcdTopology. Relative paths in the file are resolved from the folder of the file.</para>
/// </remarks>
/// <example>
/// <summary>Read a topology file</summary>
/// <code>$topology = Import-EtcdTopology ./etcd.yaml</code>
/// <para>Stores the topology in a variable for use with other cmdlets.</para>
/// </example>
/// <example>
/// <summary>Check several clusters that share a CA</summary>
/// <code>Import-EtcdTopology ./clusters/*.yaml | Test-EtcdClusterHealth -CaPath ./ca.crt -CertificatePath ./client.crt -KeyPath
/// ./client.key</code>
/// <para>Returns the health of every cluster in the folder. If each cluster has its own CA, check each one separately with its
/// -StagingPath.</para>
/// </example>
[Cmdlet(VerbsData.Import, "EtcdTopology", DefaultParameterSetName = ByPath)]
[OutputType(typeof(EtcdTopology))]
public sealed class ImportEtcdTopologyCommand : PSCmdlet
{
    private const string ByPath = "Path";
    private const string ByLiteralPath = "LiteralPath";

    /// <summary>The paths of topology files. Wildcards are allowed.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = ByPath)]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Path { get; set; } = [];

    /// <summary>The paths of topology files. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, ValueFromPipelineByPropertyName = true, ParameterSetName = ByLiteralPath)]
    [Alias("PSPath")]
    [ValidateNotNullOrEmpty]
    public string[] LiteralPath { get; set; } = [];

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        bool literal = ParameterSetName == ByLiteralPath;
        foreach (string path in literal ? LiteralPath : Path)
        {
            this.Attempt(path, () => FilePaths.Existing(this, path, literal).ToList().ForEach(Import));
        }
    }

    private void Import(string file) => this.Attempt(
        file,
        () =>
        {
            ValidatedTopology validated = TopologyRules.Validate(TopologyStore.Load(file));
            foreach (string warning in validated.Warnings)
            {
                WriteWarning($"{file}: {warning}");
            }

            WriteObject(validated.Topology);
        },
        place: file);
}
