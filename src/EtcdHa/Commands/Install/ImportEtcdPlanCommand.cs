using EtcdHa.Core.Features.Install;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Reads a plan that Export-EtcdPlan wrote.</summary>
/// <remarks>
/// <para>An unknown field, a missing field, or another format version causes an error. Invoke-EtcdPlan creates the plan again from the
/// topology and settings in the file, and refuses the file if the steps differ.</para>
/// <para>A plan file is not signed. Anyone who can write to it can replace the topology and the steps. If others can write to the file,
/// review the plan before you run it, including the image, the folder and the topology.</para>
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
