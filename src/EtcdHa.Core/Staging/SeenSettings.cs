using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Staging;

/// <summary>The last <see cref="SettingsRecord"/> that a staging folder has applied, imported or found in its topology.</summary>
internal static class SeenSettings
{
    public static string PathIn(StagingFolder folder) => Path.Combine(folder.Path, "settings.txt");

    public static SettingsRecord? Read(StagingFolder folder) => SettingsRecord.Parse(folder.Files.ReadText(PathIn(folder)));

    /// <summary>Does nothing unless the folder belongs to the record's cluster.</summary>
    public static void Write(StagingFolder folder, SettingsRecord record)
    {
        if (Read(folder) != record && StagedTopology.Find(folder.Path)?.ClusterUid == record.Uid)
        {
            folder.Files.WriteText(PathIn(folder), $"{record.Line}\n");
        }
    }
}
