using EtcdHa.Core.Features.Install;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Saves a plan to a JSON file so that it can be reviewed and run later.</summary>
/// <remarks>
/// <para>The same plan always produces an identical file. The file has a fixed field order and LF line endings, and is encoded as UTF-8
/// without a byte order mark. It contains no secrets: keys and certificates appear only as hashes.</para>
/// <para>Use Import-EtcdPlan to read the file. Invoke-EtcdPlan refuses to run the plan if the hosts have changed since the plan was
/// created.</para>
/// </remarks>
/// <example>
/// <summary>Save a plan and run it later</summary>
/// <code>$topology | Get-EtcdPlan | Export-EtcdPlan ./plan.json; Import-EtcdPlan ./plan.json | Invoke-EtcdPlan</code>
/// <para>The first pipeline saves the plan. The second pipeline runs the saved plan, and can be run later by another person.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdPlan", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class ExportEtcdPlanCommand : PSCmdlet
{
    /// <summary>The plan from Get-EtcdPlan.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true), ValidateNotNull]
    public EtcdPlan Plan { get; set; } = null!;

    /// <summary>The path of the JSON file to save the plan to. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, Position = 0), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>Overwrites an existing file that has different content.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns a FileInfo object for the saved plan file.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.Require(Path, () =>
        {
            string file = FilePaths.New(this, Path);
            if (!this.ConfirmChange(file, "Write the plan"))
            {
                return;
            }

            PlanStore.Save(Plan, file, Force);
            WriteVerbose($"{file}: written");
            if (PassThru)
            {
                FilePaths.Write(this, file);
            }
        });
    }
}
