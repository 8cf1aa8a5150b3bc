using EtcdHa.Completion;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Writes a topology to a YAML file that an operator can read, change and keep in git.</summary>
/// <remarks>
/// <para>UTF-8 without byte order mark, LF, fixed order of keys, only what differs from the defaults: the same topology gives the same
/// bytes. The file holds no secret. etcd-topology.schema.json is written beside it for editors, unless -NoSchema is given.</para>
/// <para>An existing file that describes the same topology is not changed. With -Force, a file that describes another topology is edited
/// in place and keeps its comments and line endings.</para>
/// </remarks>
/// <example>
/// <summary>Write a topology file</summary>
/// <code>$topology | Export-EtcdTopology ./etcd.yaml</code>
/// <para>Writes the file; -Force replaces one that is there and differs.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdTopology", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class ExportEtcdTopologyCommand : PSCmdlet
{
    /// <summary>The topology.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true), ValidateNotNull]
    [TopologyTransformation]
    public EtcdTopology Topology { get; set; } = null!;

    /// <summary>The file, taken literally.</summary>
    [Parameter(Mandatory = true, Position = 0), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>Writes no schema beside the file.</summary>
    [Parameter]
    public SwitchParameter NoSchema { get; set; }

    /// <summary>Replaces a file that is there and differs.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Writes the file object to the pipeline.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.Require(Path, () =>
        {
            string file = FilePaths.New(this, Path);
            if (!ShouldProcess(file, "Write the topology"))
            {
                return;
            }

            if (TopologySecrets.AreIn(Topology))
            {
                WriteWarning(
                    $"{file}: passwords and passphrases of SSH targets are not written; give them again with -Credential, -SudoPassword "
                        + "or -KeyPassphrase.");
            }

            TopologyStore.Export(Topology, file, withSchema: !NoSchema, Force);
            WriteVerbose($"{file}: written");
            if (PassThru)
            {
                FilePaths.Write(this, file);
            }
        });
    }
}
