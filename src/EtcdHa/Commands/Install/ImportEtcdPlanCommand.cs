using EtcdHa.Core.Features.Install;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Reads a plan that Export-EtcdPlan wrote.</summary>
/// <remarks>
/// <para>The cmdlet reports an error if the plan file has an unknown field, lacks a field, or has an unsupported format version.</para>
/// <para>To run the imported plan, use Invoke-EtcdPlan. That cmdlet first computes a new plan from the topology and settings in the file.
/// It refuses to run if the steps of the new plan differ from the steps in the file.</para>
/// <para>A plan file is not signed, so anyone who can write to the file can replace the topology and the steps. If others can write to the
/// file, review the plan before you run it. Include the etcd image, the staging folder path and the topology in your review.</para>
/// </remarks>
/// <example>
/// <summary>Review a saved plan</summary>
/// <code>Import-EtcdPlan ./plan.json</code>
/// <para>Shows the plan in the same format as Get-EtcdPlan.</para>
/// </example>
[Cmdlet(VerbsData.Import, "EtcdPlan", DefaultParameterSetName = ByPath)]
[OutputType(typeof(EtcdPlan))]
public sealed class ImportEtcdPlanCommand : PSCmdlet
{
    private const string ByPath = "Path";
    private const string ByLiteralPath = "LiteralPath";

    /// <summary>The paths of the plan files. Wildcards are allowed.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = ByPath)]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Path { get; set; } = [];

    /// <summary>The paths of the plan files. Wildcards are not expanded.</summary>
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
            this.Attempt(path, () =>
            {
                foreach (string file in FilePaths.Existing(this, path, literal))
                {
                    WriteObject(PlanStore.Load(file));
                }
            });
        }
    }
}
