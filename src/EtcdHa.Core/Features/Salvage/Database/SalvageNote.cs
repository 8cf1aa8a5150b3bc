using System.Text;
using EtcdHa.Core.Documents.Snapshots;
using static EtcdHa.EtcdSalvageState;

namespace EtcdHa.Core.Features.Salvage.Database;

/// <summary>What a salvage can say about a key.</summary>
/// <param name="HasEvidence">False for a doubt that applies to all keys of a kind. Such doubts are only counted.</param>
internal sealed record SalvageNote(EtcdSalvageState State, string Reason, bool HasEvidence = true)
{
    public static readonly SalvageNote OnlyInLog = new(Lost, "only the write-ahead log has it, and not for certain");
    public static readonly SalvageNote ValueDamaged = new(Lost, "its value is damaged");
    public static readonly SalvageNote LeaseLost = new(Lost, "its lease is lost");
    public static readonly SalvageNote Referenced = new(Lost, "another object refers to it");
    public static readonly SalvageNote ClusterUnclear = new(Lost, "the only version that is left may be from the newer cluster");
    public static readonly SalvageNote MayBeForged = new(Unconfirmed, "a version was left out, because it may be forged or damaged");
    public static readonly SalvageNote DeletionBegun = new(BeingDeleted, "Kubernetes would finish its deletion");
    public static readonly SalvageNote LaterDeletion = new(PossiblyDeleted, "the write-ahead log has a later deletion");
    public static readonly SalvageNote Compacted = new(PossiblyDeleted, "it was changed or deleted later, and that is lost");
    public static readonly SalvageNote PageMayBeFree = new(PossiblyDeleted, "its page may have been free", HasEvidence: false);
    public static readonly SalvageNote LaterWrite = new(PossiblyOutdated, "the write-ahead log has a later write");
    public static readonly SalvageNote LaterVersionDamaged = new(PossiblyOutdated, "a later version is damaged");
    public static readonly SalvageNote ChangesOften = new(PossiblyOutdated, "it changes often", HasEvidence: false);
    public static readonly SalvageNote HasZeros = new(Unverified, "the value has zeros, which may be a lost part");
    public static readonly SalvageNote PageDamaged = new(Unverified, "another entry on its page is damaged");
    public static readonly SalvageNote CopiesDiffer = new(Unverified, "a free page has this version with other content");
    public static readonly SalvageNote SpansPages = new(Unverified, "the value spans pages, and has no checksum", HasEvidence: false);
    public static readonly SalvageNote Unreadable = new(Unverified, "it cannot be read, so a deletion that has begun would not be seen");
    public static readonly SalvageNote NamedByOperator = new(Excluded, "it matches -ExcludeKey");
    public static readonly SalvageNote WriteApplied = new(FromLog, "its last write was taken from the write-ahead log");
    public static readonly SalvageNote DeletionApplied = new(FromLog, "its deletion was taken from the write-ahead log");

    /// <summary>Returns a key as the findings show it, and as -ExcludeKey accepts it.</summary>
    public static string TextOf(ReadOnlySpan<byte> key) => TerminalText.Line(Encoding.UTF8.GetString(key), TerminalText.MaxSentence);

    public EtcdSalvageFinding About(ReadOnlySpan<byte> key)
        => new() { State = State, Key = TextOf(key), ResourceType = KeyGroup.Of(key).Resource, Reason = Reason };
}
