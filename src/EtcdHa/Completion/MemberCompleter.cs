using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Commands;
using EtcdHa.Core.Staging;

namespace EtcdHa.Completion;

/// <summary>
/// Completes member names from the topology in -Topology or at the start of the pipeline. Falls back to the topologies in the current
/// folder.
/// </summary>
public sealed class MemberCompleter : ValueCompleter
{
    private const int MaxFiles = 50;

    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => Members(bound, command).Select(member => (member.Name, member.Address));

    internal static IEnumerable<EtcdMember> Members(IDictionary bound, CommandAst command)
        => Topologies(bound, command).SelectMany(t => t.Members);

    internal static IEnumerable<EtcdTopology> Topologies(IDictionary bound, CommandAst command)
        => Topologies(bound["Topology"] ?? First(command));

    private static IEnumerable<EtcdTopology> Topologies(object? given) => given.Unwrapped() switch
    {
        EtcdTopology topology => [topology],
        string path => Read([Path.Combine(Location, path)]),
        _ => Read(
            [
                new StagingFolder(Path.Combine(Location, MemberCommand.DefaultStagingOf(null))).TopologyPath,
                .. Directory.EnumerateFiles(Location, "*.yaml").Take(MaxFiles),
            ]),
    };

    private static string Location => (string)Evaluate("(Get-Location -PSProvider FileSystem).ProviderPath", "")!;

    // The first element of the pipeline can be a variable or a call of Import-EtcdTopology.
    private static object? First(CommandAst command) => (command.Parent as PipelineAst)?.PipelineElements[0] switch
    {
        CommandExpressionAst { Expression: VariableExpressionAst variable }
            => Evaluate("Get-Variable -Name $args[0] -ValueOnly -ErrorAction Ignore", variable.VariablePath.UserPath),
        CommandAst import when import.GetCommandName() == "Import-EtcdTopology" && import.CommandElements.Count > 1
            => (import.CommandElements[^1] as StringConstantExpressionAst)?.Value,
        _ => null,
    };

    private static object? Evaluate(string script, string argument)
    {
        using PowerShell shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        return shell.AddScript(script).AddArgument(argument).Invoke().FirstOrDefault()?.BaseObject;
    }

    // Skips YAML files that are not topologies.
    private static IEnumerable<EtcdTopology> Read(IEnumerable<string> files)
    {
        foreach (string file in files.Where(File.Exists))
        {
            EtcdTopology topology;
            try
            {
                topology = TopologyFiles.Load(file);
            }
            catch (EtcdHaException)
            {
                continue;
            }

            yield return topology;
        }
    }
}
