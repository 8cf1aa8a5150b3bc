namespace EtcdHa.Core.Spec.Topology;

/// <summary>Converts a setting that has its default value to null, so that the setting is omitted when a file is written.</summary>
internal static class Defaults
{
    public static string? Unless(this string value, string defaultValue) => value == defaultValue ? null : value;

    public static T? Unless<T>(this T value, T defaultValue)
        where T : struct => value.Equals(defaultValue) ? null : value;
}
