using EtcdHa.Async;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Paths;

namespace EtcdHa.Completion;

/// <summary>
/// Lets PowerShell convert the path of a topology file to an <see cref="EtcdTopology"/>: in a cast, in a typed parameter of a script, and
/// in a Pester mock.
/// </summary>
public sealed class TopologyConverter : PSTypeConverter
{
    /// <inheritdoc/>
    public override bool CanConvertFrom(object sourceValue, Type destinationType)
        => destinationType == typeof(EtcdTopology) && PathOf(sourceValue) is not null;

    /// <inheritdoc/>
    public override object ConvertFrom(object sourceValue, Type destinationType, IFormatProvider formatProvider, bool ignoreCase)
    {
        try
        {
            return Read(CurrentEngine(), PathOf(sourceValue)!);
        }
        catch (EtcdHaException e)
        {
            throw MadeByAttribute.Refusal(e);
        }
    }

    /// <inheritdoc/>
    public override bool CanConvertTo(object sourceValue, Type destinationType) => false;

    /// <inheritdoc/>
    public override object ConvertTo(object sourceValue, Type destinationType, IFormatProvider formatProvider, bool ignoreCase)
        => throw new NotSupportedException();

    /// <summary>PowerShell gives a converter or an adapter no session, but a relative path needs the session's location.</summary>
    internal static EngineIntrinsics CurrentEngine()
        => (EngineIntrinsics)ScriptBlock.Create("$ExecutionContext").InvokeReturnAsIs().Unwrapped()!;

    /// <summary>Returns null if the value is not a path.</summary>
    internal static string? PathOf(object? value) => value.Unwrapped() switch
    {
        string text => text,
        FileInfo file => file.FullName,
        PathInfo resolved => resolved.Path,
        _ => null,
    };

    /// <summary>Reads a path that may be relative to PowerShell's location, and shows the file's warnings on the host.</summary>
    /// <exception cref="EtcdHaException">The path is not that of a valid topology file.</exception>
    internal static EtcdTopology Read(EngineIntrinsics engine, string path)
    {
        // A conversion has no warning stream, and cannot see -WarningAction, so it checks the preference variable itself.
        object? variable = engine.SessionState.PSVariable.GetValue("WarningPreference");
        bool isSilent = LanguagePrimitives.TryConvertTo(variable, out ActionPreference preference)
            && preference is ActionPreference.SilentlyContinue or ActionPreference.Ignore;
        return Read(FilePaths.New(engine.SessionState, path), isSilent ? _ => { } : text => engine.Host.Warn(text));
    }

    /// <exception cref="EtcdTopologyException">The file is unreadable or invalid.</exception>
    internal static EtcdTopology Read(string file, Action<Message> warn)
    {
        ValidatedTopology validated = TopologyRules.Validate(TopologyFiles.Load(file));
        foreach (string warning in validated.RepeatedWarnings)
        {
            warn($"{file}: {warning}");
        }

        return validated.Topology;
    }
}
