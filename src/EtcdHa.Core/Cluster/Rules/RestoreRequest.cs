using System.Security;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Cluster.Rules.OtherTools;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Kubelet;

namespace EtcdHa.Core.Cluster.Rules;

/// <summary>
/// A restore or a rollback, with the operator's options. The data comes from <see cref="SnapshotPath"/> or from <see cref="Survivor"/>.
/// </summary>
/// <param name="Targets">The members that are not named as lost.</param>
internal sealed record RestoreRequest(IReadOnlyList<EtcdMember> Targets) : ChangeRequest(ClusterOperation.Restore, Targets)
{
    // etcd preallocates two files of 64 MB for its write-ahead log.
    private const long LogBytes = 128 << 20;

    /// <summary>The cluster name that the operator typed to confirm the restore.</summary>
    public string ClusterName { get; init; } = "";

    /// <summary>The absolute path of the snapshot; null for a survivor, or if the operator has yet to choose the snapshot.</summary>
    public string? SnapshotPath { get; init; }

    /// <summary>Whether the snapshot came from a folder or from the pipeline, so that the operator has not named its file.</summary>
    public bool IsSnapshotUnnamed { get; init; }

    /// <summary>Whether the operator has passed one backup through the pipeline or as an object, rather than a folder or a path.</summary>
    public bool IsSnapshotPiped { get; init; }

    /// <summary>Returns the operator's command with another snapshot; null if the request is not from a cmdlet.</summary>
    public Func<string, CommandLine>? CommandWith { get; init; }

    /// <summary>The name of the member whose data is restored; null for a snapshot.</summary>
    public string? Survivor { get; init; }

    /// <summary>The names of members whose hosts are permanently lost, and the addresses that no longer have a member.</summary>
    public IReadOnlyCollection<string> LostMembers { get; init; } = [];

    /// <summary>Whether the operator states that a cluster with a guessed member list has no other members.</summary>
    public bool ConfirmsMemberList { get; init; }

    /// <summary>Whether the restore accepts a snapshot file that has no checksum.</summary>
    public bool SkipsHashCheck { get; init; }

    /// <summary>The UID or ID of the cluster that the data may come from, besides the restored cluster itself.</summary>
    public string? SourceCluster { get; init; }

    /// <summary>
    /// Whether the restore accepts an etcd that is too old for --bump-revision. Clients can then see the revision decrease.
    /// </summary>
    public bool MayKeepRevision { get; init; }

    /// <summary>Whether the restore accepts a snapshot that the API servers cannot decrypt completely.</summary>
    public bool MayLackEncryptionKeys { get; init; }

    /// <summary>The name of the one member of the restored cluster; null if all members are restored.</summary>
    public string? OnlyMember { get; init; }

    /// <summary>Whether the topology describes a copy of the <see cref="Original"/> cluster.</summary>
    public bool IsCopy { get; init; }

    /// <summary>The topology before the members got new addresses; null if the command changes no address.</summary>
    public EtcdTopology? Original { get; init; }

    /// <summary>The topology to write to its file before the restore, because the file does not exist yet; otherwise null.</summary>
    public EtcdTopology? NewFile { get; init; }

    /// <summary>Whether <see cref="NewFile"/> has the settings of a <see cref="BackupTopology"/>.</summary>
    public bool IsNewFileFromBackup { get; init; }

    /// <summary>The absolute path of the CA's private key, for a staging folder that lacks it; otherwise null.</summary>
    public string? CaKeyPath { get; init; }

    public SecureString? CaKeyPassphrase { get; init; }

    /// <summary>Whether a member gets a new host.</summary>
    public bool ChangesHosts => Original is not null;

    public RestoreSwitches Switches => (RollsBack ? RestoreSwitches.Rollback : RestoreSwitches.None)
        | (SkipsHashCheck ? RestoreSwitches.SkipHashCheck : RestoreSwitches.None)
        | (MayLackEncryptionKeys ? RestoreSwitches.AllowMissingEncryptionKey : RestoreSwitches.None);

    public override ChangeScope Scope => ChangesHosts ? ChangeScope.Installation : ChangeScope.Pod;

    /// <summary>A restore that EtcdHa runs itself probes the lost members with the old peers, and again before it replaces data.</summary>
    public override FactParts PartsFor(EtcdTopology topology)
    {
        FactParts parts = base.PartsFor(topology) | FactParts.OutageWaits;
        return ManagerRule.Allows(topology, this) ? parts : parts | FactParts.Unreachable;
    }

    public EtcdMember[] RestoredMembers(EtcdTopology topology)
        => [.. topology.Members.Where(m => OnlyMember is null || m.Name == OnlyMember)];

    public override EtcdHaException? OwnRefusal(ClusterFacts facts)
    {
        EtcdMember[] restored = RestoredMembers(facts.Topology);
        if (facts.ListVerdict.Is(MemberListDoubt.MayBeIncomplete) && !ConfirmsMemberList)
        {
            return new EtcdClusterException(
                EtcdError.RestoreMemberListGuessed, facts.Topology, string.Join(", ", facts.Topology.Members),
                CommandText.Import(facts.Topology, facts.Staged.Path, "<other node>"))
            {
                Subject = facts.Topology,
            };
        }

        return AnsweringRefusal(facts)
            ?? facts.HostRefusal(restored, NextStartRule.WithNewManifest)
            ?? NodeRefusal(facts, restored.Where(IsTarget))
            ?? DataRefusal(facts);
    }

    /// <summary>Returns an error if a member still runs although its host cannot be reached, so that the restore cannot stop it.</summary>
    public EtcdClusterException? AnsweringRefusal(ClusterFacts facts)
    {
        // With a quorum, the procedure probes the lost members itself. Another tool's commands check nothing.
        bool isCheckedLater = facts.HasQuorum && ManagerRule.Allows(facts.Topology, this);

        // A restore that has replaced all data must be able to finish.
        if (IsCopy || isCheckedLater || Pending(facts).Length == 0)
        {
            return null;
        }

        (EtcdMember Member, UnreachableState State)[] lost = [.. facts.Unreachable.Select(member => (member, StateOf(member)))];
        return RestoreRule.AnsweringRefusal(facts.Topology, [.. lost.Where(one => IsStoppedBy(one.Member, one.State))]);

        UnreachableState StateOf(EtcdMember member)
            => facts.Answers(member) ? UnreachableState.Answering : RestoreRule.StateOf(facts, member);
    }

    /// <summary>An open port may belong to another program. The operator confirms that by naming the address as lost.</summary>
    public bool IsStoppedBy(EtcdMember lost, UnreachableState state)
        => state == UnreachableState.Answering || (state == UnreachableState.Listening && !LostMembers.Contains(lost.Address));

    /// <summary>
    /// Checks the survivor's data, the etcd version, the certificates, the quota, the restore tool and the disk space. What the facts lack
    /// is not checked, so the procedure calls this again when it has read the source and all parts of the hosts.
    /// </summary>
    public EtcdHaException? DataRefusal(ClusterFacts facts)
    {
        HostFacts? survivor = facts.Hosts.FirstOrDefault(host => host.Member.Name == Survivor);
        if (survivor is not null && !HasDataToRestore(survivor))
        {
            return new EtcdClusterException(EtcdError.SurvivorDataMissing, Survivor) { Subject = survivor.Member };
        }

        EtcdSnapshot? snapshot = SnapshotIn(facts);
        HostFacts[] pending = Pending(facts);
        long? size = snapshot?.DatabaseSize;
        if (size is null && survivor is not null && pending.Contains(survivor))
        {
            size = survivor.Summary.Size ?? facts.View.Find(survivor.Member)?.Health?.DbSize;
        }

        int? minor = EtcdImage.MinorOf(snapshot?.StorageVersion ?? snapshot?.ClusterVersion) ?? survivor?.Summary.Minor;

        // The procedure checks the image of a stacked node again when it has read the manifest that a restore has moved away.
        bool isStacked = facts.Topology.ManagedBy == EtcdManager.Kubeadm;
        HostFacts[] withImage = [.. pending.Where(host => !isStacked || !IsManifestMoved(host))];
        if (!isStacked && VersionRefusal(EtcdImage.For(facts.Topology), snapshot) is { } tooNew)
        {
            return tooNew;
        }

        return FirstRefusal(withImage, host => DowngradeRefusal(facts, host, minor))
            ?? FirstRefusal(pending, host => HostRefusal(facts.Topology, host, size ?? 0))
            ?? FirstRefusal(withImage, host => ToolRefusal(facts, host));
    }

    /// <summary>Returns the hosts whose data the restore replaces. An interrupted restore of the same source has done the others.</summary>
    public HostFacts[] Pending(ClusterFacts facts)
    {
        HostFacts[] hosts = [.. RestoredMembers(facts.Topology).Where(IsTarget).Select(facts.HostOf).OfType<HostFacts>()];
        string? source = Survivor ?? SnapshotIn(facts)?.Sha256;
        RestoreRecord? resumed = hosts.Select(host => host.Restore).OfType<RestoreRecord>().FirstOrDefault(HasSameSource);

        // All members are pending until the survivor is restored, because its data can still change.
        HostFacts[] old = [.. hosts.Where(host => !host.IsRestoredBy(resumed))];
        return old.Any(host => host.Member.Name == Survivor) ? hosts : old;

        // A snapshot that has not been read yet may be the source of any restore from a snapshot.
        bool HasSameSource(RestoreRecord record) => source is null ? record.IsOfSnapshot : record.SourceId == source;
    }

    public override string? WhyNotReady(ClusterFacts facts)
    {
        if (OnlyMember is not null && Targets.All(member => member.Name != OnlyMember))
        {
            return $"the command cannot use the host of {OnlyMember}";
        }

        bool createsCa = !facts.IsBootstrapped && facts.Hosts.All(host => host.Ca is null);
        if (!createsCa && MissingCa(facts) is { } missingCa)
        {
            return missingCa;
        }

        if (OnlyMember is null && MissingLocks(facts) is { } missingLocks)
        {
            return missingLocks;
        }

        bool onlyFinishes = !facts.AreHostsSkipped && Pending(facts).Length == 0;
        if (RollsBack || onlyFinishes)
        {
            return null;
        }

        bool hasQuorum = facts.RespondingClusterId is not null;
        return RestoreRule.Refusal(facts.Topology, hasQuorum, RestoreRule.Intact(facts))?.Message;
    }

    // An interrupted restore may have moved the survivor's data away, and kept its snapshot.
    private static bool HasDataToRestore(HostFacts survivor)
    {
        bool hasOwnSnapshot = survivor.Restore is { HasFile: true } record && record.SourceId == survivor.Member.Name;
        return survivor.ClusterId is not null || hasOwnSnapshot;
    }

    private static EtcdHaException? FirstRefusal(HostFacts[] hosts, Func<HostFacts, EtcdHaException?> check)
        => hosts.Select(check).FirstOrDefault(refusal => refusal is not null);

    /// <summary>Returns an error if the etcd in an image is too old to read the snapshot.</summary>
    public static EtcdClusterException? VersionRefusal(string image, EtcdSnapshot? snapshot)
    {
        Version? version = EtcdImage.VersionIn(image);
        int? minor = EtcdImage.MinorOf(snapshot?.StorageVersion ?? snapshot?.ClusterVersion);
        if (snapshot is not null && minor > version?.Minor)
        {
            return new(EtcdError.SnapshotVersionTooNew, snapshot.Path, $"3.{minor}", version) { Subject = snapshot };
        }

        return null;
    }

    private static bool IsManifestMoved(HostFacts host) => host is { Restore: not null, IsInstalled: false };

    private static EtcdClusterException? DowngradeRefusal(ClusterFacts facts, HostFacts host, int? dataMinor)
    {
        Version? version = EtcdImage.VersionIn(facts.ImageOf(host.Member));
        if (dataMinor > version?.Minor)
        {
            return new(EtcdError.RestoreWouldDowngrade, host.Member, version, $"3.{dataMinor}") { Subject = host.Member };
        }

        return null;
    }

    // A stacked node is checked by NodeRefusal, and by kubeadm.
    private static EtcdHostException? InPlaceRefusal(EtcdTopology topology, HostFacts host)
    {
        if (topology.ManagedBy != EtcdManager.EtcdHa || !RestoreRule.IsInPlace(topology))
        {
            return null;
        }

        string[] needed = [KubeadmCertificates.CaName, KubeadmCertificates.ServerName, KubeadmCertificates.PeerName];
        string[] missing =
            [.. needed.Where(name => !host.Certificates.ContainsKey(name)).Select(name => host.Member.PathOf(topology, name + ".crt"))];
        if (missing.Length > 0)
        {
            return new EtcdHostException(EtcdError.RestoreCertificatesMissing, host.HostName, string.Join(", ", missing.Distinct()))
            {
                Subject = host.Member,
            };
        }

        if (!host.Etcd.IsKubeletRunning)
        {
            return new EtcdHostException(EtcdError.NodeKubeletStopped, host.HostName) { Subject = host.Member };
        }

        return null;
    }

    private EtcdSnapshot? SnapshotIn(ClusterFacts facts) => facts.Snapshots.FirstOrDefault(s => s.Content.Path == SnapshotPath)?.Content;

    private EtcdHaException? HostRefusal(EtcdTopology topology, HostFacts host, long size)
    {
        // The restore keeps a higher quota in the member's manifest. A manifest that it has moved away has passed this check.
        long quota = EtcdQuota.Of(topology, host.Member);
        long kept = host.Etcd.NextStart is { } settings ? EtcdQuota.Parse(settings[EtcdQuota.Flag]) : 0;
        if (size >= Math.Max(quota, kept) && !IsManifestMoved(host))
        {
            return new EtcdClusterException(EtcdError.RestoreQuotaExceeded, host.Member, size, quota) { Subject = host.Member };
        }

        // A host needs room for the snapshot and the restored data. The survivor's snapshot is a hard link to its database.
        long snapshotBytes = host.Member.Name == Survivor ? 0 : size;
        long needed = snapshotBytes + size + LogBytes;
        return InPlaceRefusal(topology, host)
            ?? RestoreRule.SpaceRefusal(host.HostName, topology.DataDir, needed, host.FreeBytes + host.RestoreBytes);
    }

    // Checks what is known about the restore tool without running it.
    private EtcdHostException? ToolRefusal(ClusterFacts facts, HostFacts host)
    {
        string image = facts.ImageOf(host.Member);
        if (host.Kubelet is { } kubelet && EtcdTools.Refusal(kubelet, image, host.HostName, host.Member) is { } refusal)
        {
            return refusal;
        }

        if (MayKeepRevision || RestoreRule.CanBumpRevision(image))
        {
            return null;
        }

        string tool = EtcdImage.VersionIn(image)?.Minor < 5 ? "etcdctl" : "etcdutl";
        return new(EtcdError.RevisionBumpUnsupported, host.HostName, tool) { Subject = host.Member };
    }
}
