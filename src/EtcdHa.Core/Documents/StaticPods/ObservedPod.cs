using System.Globalization;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using static EtcdHa.Core.Documents.StaticPods.ManifestDifference;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>A parsed etcd static pod manifest. The manifest does not have to come from kubeadm.</summary>
/// <param name="Image">The full image reference, or null if the manifest has none.</param>
/// <param name="Flags">The etcd flags in manifest order, without leading dashes. Container paths in the values are translated to host
/// paths.</param>
/// <param name="Environment">The container's environment variables. Container paths in the values are translated to host paths.</param>
/// <param name="HealthCheckTimeout">How long the startup probe may keep failing before the kubelet restarts etcd. Null if the pod has no
/// startup probe of the kind that kubeadm generates.</param>
internal sealed record ObservedPod(
    string? Image, IReadOnlyList<EtcdNameValue> Flags, IReadOnlyList<EtcdEnvironmentVariable> Environment, TimeSpan? HealthCheckTimeout)
{
    private const string ProbePeriod = "10";

    public required PodVolumes Volumes { get; init; }

    /// <summary>The container's command and arguments. The script of a shell wrapper (<c>sh -c '…'</c>) is split into words.</summary>
    private string[] Words { get; init; } = [];

    /// <summary>The container's environment variables as <c>NAME=value</c>. Paths in the values are not translated to host paths.</summary>
    private string[] Variables { get; init; } = [];

    /// <summary>The path of etcd's configuration file on the host; null if the pod does not specify a configuration file.</summary>
    public string? ConfigFile => Flags.LastOrDefault(f => f.Name == EtcdCommandLine.ConfigFile)?.Value
        ?? Environment.LastOrDefault(v => ArgumentRules.FlagOf(v.Name) == EtcdCommandLine.ConfigFile)?.Value;

    public bool ForcesNewCluster => EtcdCommandLine.ForcesNewClusterIn(Words) || EtcdCommandLine.Read([], Variables, []).ForcesNewCluster;

    /// <summary>Parses a static pod manifest. Returns null if the text does not define a pod whose container has a command.</summary>
    public static ObservedPod? Read(string manifest)
    {
        if (CommandOf(manifest) is not { } command)
        {
            return null;
        }

        YamlTree? spec = Field(YamlTree.Parse(manifest), "spec");
        YamlTree container = Items(spec, "containers")[0];
        YamlTree? probe = Field(container, "startupProbe");
        bool isKubeadms = Text(probe, "periodSeconds") == ProbePeriod;
        var volumes = new PodVolumes(spec, container);
        string[] words = Unwrap(command);
        EtcdEnvironmentVariable[] variables =
        [
            .. Items(container, "env").Select(Variable),
            .. words.Select(w => w.Split('=', 2)).Where(w => w.Length == 2 && ArgumentRules.FlagOf(w[0]) is not null)
                .Select(w => new EtcdEnvironmentVariable(w[0], w[1])),
        ];
        return new(
            Text(container, "image"),
            [.. EtcdCommandLine.Flags(words).Select(f => new EtcdNameValue(f.Name, volumes.Resolve(f.Name, f.Value)))],
            [.. variables.Select(v => v with { Value = volumes.Resolve(ArgumentRules.FlagOf(v.Name) ?? "", v.Value) })],
            isKubeadms && int.TryParse(Text(probe, "failureThreshold"), CultureInfo.InvariantCulture, out int failures)
                ? failures * TimeSpan.FromSeconds(10) : null)
        {
            Volumes = volumes,
            Words = words,

            // Reversed, so that the last definition of a duplicate name wins.
            Variables = [.. Enumerable.Reverse(variables).Select(v => $"{v.Name}={v.Value}")],
        };
    }

    /// <summary>Returns etcd's settings, with host paths.</summary>
    /// <param name="configLines">The lines of <see cref="ConfigFile"/>.</param>
    public EtcdCommandLine Settings(IEnumerable<string> configLines) => EtcdCommandLine.Read(Words, Variables, configLines).OnHost(Volumes);

    // If a shell wraps the command, as in "sh -c 'exec etcd --name=a'", returns the words of the script, without the shell's options.
    private static string[] Unwrap(IReadOnlyList<string> command)
    {
        int shell = command.TakeWhile(word => word[(word.LastIndexOf('/') + 1)..] is not ("sh" or "bash" or "dash" or "ash")).Count();
        if (shell == command.Count)
        {
            return [.. command];
        }

        return
        [
            .. command.Skip(shell + 1).SkipWhile(word => word.StartsWith('-'))
                .SelectMany(script => script.Split('\n')).Where(line => !line.TrimStart().StartsWith('#'))
                .SelectMany(line => string.Concat(line.Split('"', '\'', '\\'))
                    .Split([' ', '\t', ';', '&', '|'], StringSplitOptions.RemoveEmptyEntries)),
        ];
    }

    private static EtcdEnvironmentVariable Variable(YamlTree variable) => new(Text(variable, "name") ?? "", Text(variable, "value") ?? "")
    {
        FieldPath = Text(Field(Field(variable, "valueFrom"), "fieldRef"), "fieldPath"),
    };
}
