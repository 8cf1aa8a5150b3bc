namespace EtcdHa.Core.Spec.Topology;

/// <summary>Converts default values to null, so that they are omitted from a file.</summary>
internal static class Defaults
{
    public static string? Unless(this string value, string defaultValue) => value == defaultValue ? null : value;

    public static T? Unless<T>(this T value, T defaultValue)
        where T : struct => value.Equals(defaultValue) ? null : value;
}
