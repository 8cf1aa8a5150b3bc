using EtcdHa.Core.Documents.Pki;

namespace EtcdHa.Core.Staging;

/// <summary>
/// The secrets in a staging folder that could not be got back after its removal. Each property reads the folder again, so that the
/// removal can decide under the folder's lock.
/// </summary>
internal sealed class LastCopies(StagingFolder folder)
{
    public bool MayLoseCaKey { get; init; }

    public bool MayLoseSnapshot { get; init; }

    /// <summary>The CA key that a host has just shown to have; null if none has.</summary>
    public CertificateKey? KeyOnHost { get; set; }

    public IReadOnlyList<string> All => [.. CaKeys, .. Snapshots];

    /// <summary>The CA keys that the operator has not imported and that no host has. An unfinished rotation needs all its keys.</summary>
    public IReadOnlyList<string> CaKeys
    {
        get
        {
            if (MayLoseCaKey)
            {
                return [];
            }

            string[] own = [.. folder.CaKeyPaths.Where(folder.Files.Exists)];
            HashSet<string> elsewhere = [.. Imported(folder), .. IdsOf(KeyOnHost)];
            bool IsElsewhere(string path) => IdsOf(folder.ReadPublicKey(path)).Any(elsewhere.Contains);
            string[] kept = IsRotating ? own : [.. own.Where(path => !IsElsewhere(path))];

            elsewhere.UnionWith(kept.Select(folder.ReadPublicKey).SelectMany(IdsOf));
            return [.. kept, .. folder.MemberCaKeyPaths.Where(path => folder.Files.Exists(path) && !IsElsewhere(path))];
        }
    }

    /// <summary>The undo of the last risky change. If it is from after a break, the one before it may have the lost data.</summary>
    public IReadOnlyList<string> Snapshots
        => MayLoseSnapshot ? [] : [.. folder.Snapshots.List().Take(1).Union(folder.Snapshots.WithoutBreak().Take(1))];

    public bool IsRotating => new StagedRotation(folder).CurrentPhase is not null;

    /// <summary>Records that the operator has a copy of a CA key outside the folder.</summary>
    public static void RecordImport(StagingFolder folder, CertificateKey key)
        => folder.Files.WriteText(folder.ImportedKeysPath, string.Concat(Imported(folder).Union(IdsOf(key)).Select(id => id + "\n")));

    /// <summary>Returns the paths relative to the staging folder.</summary>
    public string Names(IEnumerable<string> paths)
        => string.Join(", ", paths.Select(path => Path.GetRelativePath(folder.Path, path).Replace(Path.DirectorySeparatorChar, '/')));

    /// <exception cref="EtcdStagingException"><c>StagingHasLastCopy</c>.</exception>
    public void RequireNone()
    {
        if (All is [_, ..] all)
        {
            string?[] switches = [CaKeys.Count > 0 ? "-AllowCaKeyLoss" : null, Snapshots.Count > 0 ? "-AllowSnapshotLoss" : null];
            throw new EtcdStagingException(
                EtcdError.StagingHasLastCopy, folder.Path, Names(all), string.Join(' ', switches.OfType<string>()));
        }
    }

    private static string[] Imported(StagingFolder folder)
        => (folder.Files.ReadText(folder.ImportedKeysPath) ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries);

    // A key that cannot be read has no ID, and so no known copy.
    private static string[] IdsOf(CertificateKey? key) => key?.PublicKeyInfo is { } info ? [Sha256Sum.Of(info)] : [];
}
