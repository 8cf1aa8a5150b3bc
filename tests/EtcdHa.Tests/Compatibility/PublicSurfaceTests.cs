using System.Management.Automation;
using System.Management.Automation.Runspaces;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using EtcdHa.Tests.Commands;
using EtcdHa.Tests.Engine;
using EtcdHa.Tests.Formatting;

namespace EtcdHa.Tests.Compatibility;

/// <summary>Scripts that work with one version work with the next, or the changelog says what to change.</summary>
public sealed class PublicSurfaceTests : CommandTest
{
    [Fact]
    public void The_public_surface_is_approved_and_loses_nothing_without_an_upgrade_step()
    {
        var surface = new Surface();
        AddCommands(surface);
        AddModel(surface);
        AddStatusFormats(surface);
        surface.AddTopologySchema(JsonNode.Parse(Read("src/EtcdHa.Core/Configuration/Topology/etcd-topology.schema.json"))!);
        foreach (string file in Directory.EnumerateFiles(Path.Combine(BuiltModule.Root, "en-US"), "about_*.help.txt"))
        {
            surface.Add($"topic {Path.GetFileName(file).Split('.')[0]}");
        }

        string approved = Read(SurfaceReview.FilePath);
        var review = SurfaceReview.Of(approved, surface, Read("CHANGELOG.md"));

        Assert.True(review.Refusal is null, review.Refusal);
        if (!Approval.IsUpdating)
        {
            Assert.True(
                review.Changes.Count == 0,
                $"{SurfaceReview.FilePath} lacks these lines:\n{string.Join('\n', review.Changes)}\n"
                + "If the change is intended, run build.ps1 -Task Approve -Part surface and review the diff.");
        }
        else if (review.Text != approved)
        {
            File.WriteAllText(Path.Combine(BuiltModule.Root, SurfaceReview.FilePath), review.Text);
        }
    }

    private static string Read(string path) => File.ReadAllText(Path.Combine(BuiltModule.Root, path));

    private void AddCommands(Surface surface)
    {
        foreach (CommandInfo command in All<CommandInfo>("(Get-Module EtcdHa).ExportedCommands.Values"))
        {
            if (command is CmdletInfo cmdlet)
            {
                surface.AddCmdlet(cmdlet);
            }
            else
            {
                surface.Add($"command {command.Name}");
            }
        }
    }

    private void AddModel(Surface surface)
    {
        // The numbers of EtcdError follow the order of Errors.resx, which groups the errors by topic. Only the names are promised.
        foreach (string id in Enum.GetNames<EtcdError>().Append(EtcdOperationError.Unexpected))
        {
            surface.Add($"error {id}");
        }

        foreach (Type type in typeof(EtcdTopology).Assembly.GetExportedTypes().Where(type => type != typeof(EtcdError)))
        {
            surface.AddType(type);
        }

        foreach (TypeData data in All<TypeData>("Get-TypeData EtcdHa.*"))
        {
            foreach (string member in data.Members.Keys)
            {
                surface.Add($"property {data.TypeName["EtcdHa.".Length..]}.{member}: added by PowerShell");
            }
        }
    }

    private void AddStatusFormats(Surface surface)
    {
        Session.Runspace.SessionStateProxy.SetVariable("status", SampleOutput.Of(typeof(EtcdClusterStatus)));
        surface.AddMetrics(Export("Prometheus").ToString());

        JsonNode json = JsonNode.Parse(Export("Json").ToString())!;
        surface.AddJson("status", json);
        surface.Add($"json status.schemaVersion: value {json["schemaVersion"]}");

        PSObject nagios = Export("Nagios");
        foreach (Match label in Regex.Matches(nagios.ToString().Split('\n')[0].Split('|')[1], @"(\w+)="))
        {
            surface.Add($"metric nagios.{label.Groups[1]}");
        }

        foreach (PSNoteProperty property in nagios.Properties.OfType<PSNoteProperty>())
        {
            surface.Add($"property Export-EtcdStatus.{property.Name}: {property.Value.GetType().Name}");
        }

        PSObject Export(string format) => Assert.Single(Run($"$status | Export-EtcdStatus -Format {format}").Output);
    }
}
