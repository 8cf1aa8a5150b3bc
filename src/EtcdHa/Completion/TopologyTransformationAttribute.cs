using System.Collections;
using System.Runtime.CompilerServices;
using EtcdHa.Core.Staging;

namespace EtcdHa.Completion;

/// <summary>
/// Lets an <see cref="EtcdTopology"/> parameter accept the path of a topology file, or results of an earlier command. The attribute
/// rejects, with an explanation, an object that PowerShell has deserialized, such as the output of Import-Clixml, a job or remoting.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TopologyTransformationAttribute : ArgumentTransformationAttribute
{
    // PowerShell would put "Cannot process argument transformation" before the error of an invalid file, and drop its error ID. Such a file
    // is therefore converted to a placeholder, and the cmdlet reports the error.
    private static readonly ConditionalWeakTable<EtcdTopology, EtcdHaException> Invalid = [];

    // PowerShell reads the properties of piped objects only. Results are therefore converted to a copy of their topology, with which the
    // cmdlet finds their members and their staging folder.
    private static readonly ConditionalWeakTable<EtcdTopology, EarlierResults> Results = [];

    /// <summary>
    /// Whether the parameter rejects a result that describes a single member. A cmdlet that always changes the whole cluster sets
    /// this property, because the operator probably did not intend to change all members.
    /// </summary>
    public bool RefusesMemberResults { get; set; }

    /// <summary>
    /// Whether the first positional argument can be something else, as in <c>$topology | Backup-EtcdCluster ./backups</c>. A string is then
    /// a topology only if it ends in .yaml or .yml, or names an existing topology file.
    /// </summary>
    public bool SharesPosition { get; set; }

    /// <summary>
    /// Whether the first positional argument can also be a YAML output file. The file's content then decides whether it is a topology.
    /// </summary>
    public bool OtherIsYamlFile { get; set; }

    /// <summary>Reads the topology from a path (a string, FileInfo or PathInfo), or takes it from results.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The argument is a deserialized object.</exception>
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

    /// <summary>Throws the error of the file from which a parameter's value was read, if that file is invalid.</summary>
    internal static void RequireValid(EtcdTopology? topology)
    {
        if (topology is not null && Invalid.TryGetValue(topology, out EtcdHaException? error))
        {
            throw error;
        }
    }

    /// <summary>Returns the results from which a parameter's value was taken; null if it was given in another way.</summary>
    internal static EarlierResults? ResultsOf(EtcdTopology? topology)
        => topology is not null && Results.TryGetValue(topology, out EarlierResults? results) ? results : null;

    private object? Converted(EngineIntrinsics engine, object? inputData)
    {
        const string Deserialized = "Deserialized.EtcdHa.";
        if ((inputData as PSObject)?.TypeNames.FirstOrDefault(n => n.StartsWith(Deserialized, StringComparison.Ordinal)) is { } type)
        {
            throw new EtcdTopologyException(EtcdError.TopologyDeserialized, type[Deserialized.Length..]);
        }

        EarlierResults? results = EarlierResults.Of(inputData);
        object? member = results?.Members?.FirstOrDefault() ?? (inputData as PSObject)?.Properties["Member"]?.Value;

        // The member of a backup is only the place where it is kept.
        if (RefusesMemberResults && member is not null && inputData.Unwrapped() is not EtcdScheduledBackup)
        {
            throw new EtcdTopologyException(EtcdError.MemberResultNotAllowed, member);
        }

        if (results is not null)
        {
            EtcdTopology copy = results.Topology with { };
            Results.Add(copy, results);
            return copy;
        }

        // PowerShell would build a topology from the properties of such an object. After a failed cast, it tries the other parameters.
        if (inputData.Unwrapped() is PSCustomObject or IDictionary)
        {
            const string Text = "The object is not a topology. Specify the path of a topology file, or use New-EtcdTopology.";
            throw new ArgumentTransformationMetadataException(Text, new PSInvalidCastException(Text));
        }

        // TopologyConverter fails for a path that is returned unchanged, so PowerShell then tries the other parameters. A piped PathInfo
        // can be meant for a parameter that binds its Path property.
        string? path = TopologyConverter.PathOf(inputData);
        bool mayBeOther = SharesPosition || inputData.Unwrapped() is PathInfo;
        return path is null || (mayBeOther && !IsTopologyPath(engine, path)) ? inputData : Read(engine, path);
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
            return TopologyFiles.TryLoad(engine.SessionState.Path.GetUnresolvedProviderPathFromPSPath(path)) is not null;
        }
        catch (SessionStateException)
        {
            // The argument is not a path. For example, PowerShell reads the SSH target host:22 as a path on the drive "host".
            return false;
        }
    }

    private static EtcdTopology Read(EngineIntrinsics engine, string path)
    {
        try
        {
            return TopologyConverter.Read(engine, path);
        }
        catch (EtcdHaException e)
        {
            var placeholder = new EtcdTopology { Name = path, Members = [], KubernetesVersion = "" };
            Invalid.Add(placeholder, e);
            return placeholder;
        }
    }
}
