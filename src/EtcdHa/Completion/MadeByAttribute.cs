using System.Collections;
using System.Reflection;

namespace EtcdHa.Completion;

/// <summary>
/// Lets a parameter accept a hashtable, such as <c>@{ Name = 'infra0'; Address = '10.0.0.6' }</c>. The given cmdlet is called with the
/// entries as arguments, and its output becomes the value.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class MadeByAttribute(Type cmdlet) : ArgumentTransformationAttribute
{
    /// <summary>Converts each hashtable, and leaves other values for PowerShell to convert.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The called cmdlet rejects the hashtable's entries.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is object?[] list ? Array.ConvertAll(list, Convert) : Convert(inputData);

    /// <summary>Runs the cmdlet with <paramref name="parameters"/> as arguments, or <paramref name="input"/> as pipeline input.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The cmdlet rejects the input.</exception>
    internal static object Create(Type cmdlet, IDictionary parameters, object? input = null)
    {
        if (input is null && cmdlet.GetProperties().FirstOrDefault(p => IsMissing(p, parameters)) is { Name: { } missing })
        {
            throw new ArgumentTransformationMetadataException($"{missing} is missing.");
        }

        CmdletAttribute name = cmdlet.GetCustomAttribute<CmdletAttribute>()!;
        using PowerShell shell = PowerShell.Create(RunspaceMode.CurrentRunspace);
        shell.AddCommand(new CmdletInfo($"{name.VerbName}-{name.NounName}", cmdlet)).AddParameters(NumberText.InValues(parameters));
        try
        {
            PSObject[] made = [.. input is null ? shell.Invoke() : shell.Invoke(new[] { input })];
            return made is [{ } only] ? only.BaseObject : throw shell.Streams.Error[0].Exception;
        }
        catch (Exception e)
        {
            throw Refusal(e is CmdletInvocationException { InnerException: { } inner } ? inner : e);
        }
    }

    /// <summary>Wraps an error for PowerShell, and appends its recommended action, which PowerShell would not show otherwise.</summary>
    internal static ArgumentTransformationMetadataException Refusal(Exception cause)
    {
        string message = cause.Message.EndsWith('?') ? cause.Message : cause.Message.TrimEnd('.') + ".";
        return new(cause is EtcdHaException own ? $"{message} {own.RecommendedAction}" : cause.Message, cause);
    }

    // Without this check, PowerShell would prompt for a missing mandatory parameter.
    private static bool IsMissing(PropertyInfo parameter, IDictionary given)
    {
        string[] names = [parameter.Name, .. parameter.GetCustomAttribute<AliasAttribute>()?.AliasNames ?? []];
        return parameter.GetCustomAttributes<ParameterAttribute>().Any(p => p.Mandatory)
            && !given.Keys.Cast<object>().Any(key => names.Any(name => name.StartsWith($"{key}", StringComparison.OrdinalIgnoreCase)));
    }

    private object? Convert(object? item) => item.Unwrapped() switch
    {
        IDictionary parameters => Create(cmdlet, parameters),
        _ => item,
    };
}
