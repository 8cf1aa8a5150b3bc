namespace EtcdHa.Completion;

internal static class Unwrapping
{
    /// <summary>Returns the base object of a PSObject, or any other value unchanged.</summary>
    public static object? Unwrapped(this object? value) => value is PSObject wrapped ? wrapped.BaseObject : value;
}
