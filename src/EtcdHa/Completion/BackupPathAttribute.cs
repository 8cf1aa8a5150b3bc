using System.Runtime.CompilerServices;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter for the path of a backup also take the result of Get-EtcdBackup or Backup-EtcdCluster.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class BackupPathAttribute : ArgumentTransformationAttribute
{
    private static readonly ConditionalWeakTable<string, object> Converted = [];

    /// <inheritdoc/>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is object?[] list ? Array.ConvertAll(list, Convert) : Convert(inputData);

    /// <summary>Checks whether the operator has passed an object, and so may never have seen which file it stands for.</summary>
    internal static bool WasObject(string path) => Converted.TryGetValue(path, out _);

    private static object? Convert(object? item)
    {
        if (item.Unwrapped() is not ((EtcdBackup or EtcdScheduledBackup) and var backup))
        {
            return item;
        }

        string copy = new(backup.ToString());
        Converted.Add(copy, backup);
        return copy;
    }
}
