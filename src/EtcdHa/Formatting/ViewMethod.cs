using System.Globalization;
using System.Reflection;

namespace EtcdHa.Formatting;

/// <summary>The entry through which the views call <see cref="Display"/> and <see cref="TextViews"/>.</summary>
/// <remarks>
/// The script blocks of a format file run in the session's language mode, unless a system policy trusts that file. In constrained language
/// mode, ToString is the only method of these types that they may call, and PowerShell hides the error of any other call.
/// </remarks>
public static class ViewMethod
{
    private static readonly ILookup<string, MethodInfo> Methods = new[] { typeof(Display), typeof(TextViews) }
        .SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
        .ToLookup(method => method.Name);

    /// <summary>Calls a method, and returns its text, its lines or its number.</summary>
    /// <exception cref="MissingMethodException">No method of that name accepts the arguments.</exception>
    public static object? ToString(string name, object?[] arguments)
    {
        object?[] values = [.. arguments.Select(value => value is PSObject wrapper ? wrapper.BaseObject : value)];
        MethodInfo method = Methods[name].FirstOrDefault(candidate => Accepts(candidate, values))
            ?? throw new MissingMethodException(nameof(Display), name);
        return method.Invoke(null, BindingFlags.DoNotWrapExceptions, binder: null, values, CultureInfo.InvariantCulture);
    }

    private static bool Accepts(MethodInfo method, object?[] values)
    {
        ParameterInfo[] parameters = method.GetParameters();
        return parameters.Length == values.Length
            && parameters.Zip(values).All(pair => pair.Second is null || pair.First.ParameterType.IsInstanceOfType(pair.Second));
    }
}
