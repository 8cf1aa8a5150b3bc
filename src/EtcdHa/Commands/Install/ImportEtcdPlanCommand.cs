using EtcdHa.Core.Features.Install;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Reads a plan that Export-EtcdPlan wrote.</summary>
/// <remarks>
/// <para>The file is read strictly: an unknown or missing field, or another version, is an error. Invoke-EtcdPlan plans anew from the
/// topology and the settings in it, and refuses a plan that shows anything else than what it would do.</para>
/// <para>Whose plan it is nobody can tell from a file: who may write it may put another topology there, with steps that fit. Read what is
/// shown, image, folder and topology included, before you run a plan from a place where others write.</para>
/// </remarks>
/// <example>
/// <summary>Look at a saved plan</summary>
/// <code>Import-EtcdPlan ./plan.json</code>
/// <para>Shows it as Get-EtcdPlan did.</para>
/// </example>
[Cmdlet(VerbsData.Import, "EtcdPlan", DefaultParameterSetName = ByPath)]
[OutputType(typeof(EtcdPlan))]
public sealed class ImportEtcdPlanCommand : PSCmdlet
{
    private const string ByPath = "Path";
    private const string ByLiteralPath = "LiteralPath";

    /// <summary>Plan files; wildcards are allowed.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ParameterSetName = ByPath)]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    public string[] Path { get; set; } = [];

    /// <summary>Plan files, taken literally.</summary>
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
