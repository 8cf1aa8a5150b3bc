namespace EtcdHa.Core.Configuration.Topology;

/// <summary>Helpers that return null if a setting equals its default value. Null settings are left out when a file is written.</summary>
internal static class Defaults
{
    public static string? Unless(this string value, string defaultValue) => value == defaultValue ? null : value;

    public static T? Unless<T>(this T value, T defaultValue)
        where T : struct => value.Equals(defaultValue) ? null : value;
}
