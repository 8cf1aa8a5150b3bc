using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Completion;

/// <summary>
/// Lets an <see cref="EtcdTopology"/> parameter accept the path of a topology file. Reports a helpful error for a deserialized object from
/// Export-Clixml, a job or remoting.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TopologyTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>Whether a piped result that describes one member is an error.</summary>
    public bool RefusesMemberResults { get; set; }

    /// <summary>Whether the first argument may belong to another parameter, as in <c>$topology | Backup-EtcdCluster ./backups</c>. A
    /// text is then a topology path only if it ends in .yaml or .yml, or names a topology file. Any other text is left to the
    /// other parameter.</summary>
    public bool SharesPosition { get; set; }

    /// <summary>Whether the other parameter names a YAML file to write, so that only the content identifies a topology
    /// file.</summary>
    public bool OtherIsYamlFile { get; set; }

    /// <summary>Reads the topology file that a string or FileInfo names. PowerShell converts any other input.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The file is not a topology, or the object is deserialized.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        try
        {
            return Converted(engineIntrinsics, inputData);
        }
        catch (EtcdHaException e)
        {
            throw MadeByAttribute.Refusal(e);
        }
    }

    private object? Converted(EngineIntrinsics engine, object? inputData)
    {
        const string Deserialized = "Deserialized.EtcdHa.";
        if ((inputData as PSObject)?.TypeNames.FirstOrDefault(n => n.StartsWith(Deserialized, StringComparison.Ordinal)) is { } type)
        {
            throw new EtcdTopologyException(EtcdError.TopologyDeserialized, type[Deserialized.Length..]);
        }

        if (RefusesMemberResults && (inputData as PSObject)?.Properties["Member"]?.Value is { } member)
        {
            throw new EtcdTopologyException(EtcdError.MemberResultNotAllowed, member);
        }

        string? path = inputData.Unwrapped() switch
        {
            string text => text,
            FileInfo file => file.FullName,
            _ => null,
        };
        return path is null || (SharesPosition && !IsTopologyPath(engine, path)) ? inputData : Read(engine, path);
    }

    private bool IsTopologyPath(EngineIntrinsics engine, string path)
    {
        bool isYaml = Path.GetExtension(path).ToUpperInvariant() is ".YAML" or ".YML";
        if (isYaml && !OtherIsYamlFile)
        {
            return true;
        }

        try
        {
            return TopologyStore.TryLoad(engine.SessionState.Path.GetUnresolvedProviderPathFromPSPath(path)) is not null;
        }
        catch (SessionStateException)
        {
            // An SSH target such as host:22 looks like a path on a drive that does not exist.
            return false;
        }
    }

    private static EtcdTopology Read(EngineIntrinsics engine, string path)
    {
        string file = engine.SessionState.Path.GetUnresolvedProviderPathFromPSPath(path);
        ValidatedTopology validated = TopologyRules.Validate(TopologyStore.Load(file));
        foreach (string warning in validated.Warnings)
        {
            engine.Host.UI.WriteWarningLine($"{file}: {warning}");
        }

        return validated.Topology;
    }
}
