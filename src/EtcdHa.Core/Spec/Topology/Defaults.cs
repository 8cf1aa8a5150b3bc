namespace EtcdHa.Core.Spec.Topology;

/// <summary>What a file need not say: a value that is the default is null.</summary>
internal static class Defaults
{
    public static string? Unless(this string value, string defaultValue) => value == defaultValue ? null : value;

    public static T? Unless<T>(this T value, T defaultValue)
        where T : struct => value.Equals(defaultValue) ? null : value;
}
