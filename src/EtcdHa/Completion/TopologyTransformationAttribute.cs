using EtcdHa.Core.Spec.Topology;
using EtcdHa.Core.Staging;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdTopology"/> also take the path of a topology file, and says what to do with an object that
/// came out of Export-Clixml, a job or remoting.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TopologyTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>Reads the file that a text or a FileInfo names; anything else is left to PowerShell's conversion.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The file is no topology, or the object is only its texts.</exception>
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

    private static object? Converted(EngineIntrinsics engine, object? inputData)
    {
        const string Deserialized = "Deserialized.EtcdHa.";
        if ((inputData as PSObject)?.TypeNames.FirstOrDefault(n => n.StartsWith(Deserialized, StringComparison.Ordinal)) is { } type)
        {
            throw new EtcdTopologyException(EtcdError.TopologyDeserialized, type[Deserialized.Length..]);
        }

        string? path = inputData.Unwrapped() switch
        {
            string text => text,
            FileInfo file => file.FullName,
            _ => null,
        };
        return path is null ? inputData : Read(engine, path);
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
