using System.Globalization;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Records;

namespace EtcdHa.Core.Status.Facts;

/// <summary>Decides whether the operator may have to choose between copies of the data. No guard depends on it.</summary>
internal static class LossVerdicts
{
    extension(StatusFacts facts)
    {
        /// <summary>Whether the running cluster may lack data that it had.</summary>
        public bool MayHaveLostData
            => facts.Data.Break is not null || facts.ListVerdict.Is(MemberListDoubt.StartedAlone) || facts.CopyAhead is not null
                || facts.IsEmptied;

        /// <summary>Whether a restore must stop members that serve clients.</summary>
        public bool NeedsRollback => facts.Membership.IsSplit || facts.MayHaveLostData || (facts.Membership.IsGuessed && facts.HasQuorum);

        /// <summary>
        /// Whether Kubernetes has started again on empty data after kubeadm had set it up, and the operator has not kept it.
        /// </summary>
        public bool IsEmptied => facts.EmptiedEvidence is not null;

        /// <summary>What shows <c>IsEmptied</c>, as a clause; otherwise null.</summary>
        public string? EmptiedEvidence
        {
            get
            {
                if (!facts.HasQuorum || facts.Kubernetes.OrNull is not { WithoutKubeadmSince: { } created } use)
                {
                    return null;
                }

                ControlPlaneCheck? first = facts.ControlPlane.Where(host => !UsesOtherEtcd(host)).MinBy(host => host.SetUpAt);
                if (first?.SetUpAt is not { } setUpAt)
                {
                    return null;
                }

                string setUp = $"although kubeadm had set up {first.Host} by {Utc(setUpAt)}";
                if (setUpAt < created)
                {
                    return $"the ConfigMap kubeadm-config is missing, and the namespace kube-system was created at {Utc(created)}, {setUp}";
                }

                // The old namespace can be among the few keys that etcd still finds in a damaged database, and a clock can be wrong.
                if (use.KubeadmBindings?.Count == 0)
                {
                    return $"the ConfigMap kubeadm-config and all of kubeadm's role bindings are missing, {setUp}";
                }

                bool lacksAdminBinding = use.KubeadmBindings?.Contains(KubernetesUse.AdminBinding) == false;
                bool isAdminForbidden = facts.ControlPlane.Any(host => host.Answers?.IsForbidden == true);
                if (lacksAdminBinding && isAdminForbidden)
                {
                    return $"the ConfigMap kubeadm-config and the role binding {KubernetesUse.AdminBinding} are missing, {setUp}";
                }

                return null;

                static bool UsesOtherEtcd(ControlPlaneCheck host)
                    => ApiServerEndpoint.UseOf(host.Answers?.Endpoints ?? []) == EtcdUse.OtherCluster;

                static string Utc(DateTimeOffset time) => time.ToString("u", CultureInfo.InvariantCulture);
            }
        }

        /// <summary>Whether an API server has seen a higher revision than the cluster has now.</summary>
        public bool IsBehindCache => facts.ControlPlane.Any(host => host.Answers?.IsCacheAhead == true);

        /// <summary>Whether the hosts run this cluster as it was before the restore that gave the topology its cluster ID.</summary>
        public bool IsReverted => facts is { IsOtherCluster: true, RunningClusterId: { } running, ClusterId: { } expected }
            && facts.Data.Timelines.IsBefore(running, expected);

        /// <summary>Whether the members have different data, and no majority is known to be correct.</summary>
        public bool IsDataDisputed
            => facts.Data.Compared.Any(row => row.State == EtcdDataState.NoMajority) || facts.Data.DisputedSides.Count > 0;

        /// <summary>Whether the operator may have to choose between copies.</summary>
        public bool IsDataInQuestion
        {
            get
            {
                bool hasDoubtfulMemberList = facts.ListVerdict.Doubts != MemberListDoubt.None;
                bool lacksDisk = facts.Hosts.Any(host => host.Etcd.MissingMount is not null);
                return !facts.HasQuorum || facts.MayHaveLostData || hasDoubtfulMemberList || lacksDisk || facts.IsDataDisputed
                    || facts.IsBehindCache;
            }
        }

        /// <summary>
        /// The copy with the highest revision above that of an unmarked cluster; null if there is none. It is the only sign of an empty
        /// start from before EtcdHa's first change. Damaged data with an unknown revision counts too.
        /// </summary>
        public DataCopy? CopyAhead
        {
            get
            {
                if (!facts.Data.IsUnmarked || facts.ListVerdict.Is(MemberListDoubt.Disputed))
                {
                    return null;
                }

                return facts.FindCopyAbove(facts.Data.Keys.Values.Max(key => key.Revision));
            }
        }

        /// <summary>
        /// The older cluster in a member's own database, which a start would overwrite; null if the cluster has a quorum.
        /// </summary>
        public OlderClusterCopy? OlderCluster
            => facts.HasQuorum
                ? null
                : facts.Copies.OfType<OlderClusterCopy>().FirstOrDefault(copy => copy.Path == HostDatabase.PathOf(facts.Topology));

        /// <summary>
        /// Whether the stopped cluster may have only the data from after an empty start. The step that stops such a cluster leaves a copy
        /// of the data directory, which also shows this if the older cluster is overwritten, or the database is too large to be scanned.
        /// </summary>
        public bool MayBeStoppedEmptied => facts.OlderCluster is not null || (!facts.HasQuorum && facts.Copies.Any(facts.IsCopyFromStop));

        /// <summary>
        /// The data that a start of the stopped cluster would pass over: <c>OlderCluster</c>, or the directory that would then be
        /// <c>CopyAhead</c>. Null if there is none.
        /// </summary>
        public DirectoryCopy? DirectoryAhead
        {
            get
            {
                if (facts.OlderCluster is { } older)
                {
                    return older;
                }

                bool isMarked = facts.OwnHosts.Any(host => host.HasUidKey == true);
                if (facts.HasQuorum || isMarked)
                {
                    return null;
                }

                long? revision = facts.Topology.Members.Max(facts.LatestRevisionOn);
                return revision is null ? null : facts.FindCopyAbove(revision.Value) as DirectoryCopy;
            }
        }

        /// <summary>Describes the data that the cluster serves.</summary>
        public string PresentData
        {
            get
            {
                long? revision = facts.Data.Break?.Revision ?? facts.Data.Keys.Values.Max(key => (long?)key.Revision);
                if (revision is null)
                {
                    return "an unknown revision";
                }

                EtcdMember? member = facts.Data.Keys.Keys.FirstOrDefault(voter => facts.Data.Keys[voter].Revision == revision);
                if (member is not null && facts.Data.Sizes.TryGetValue(member.Name, out ServedData? data))
                {
                    return data.ToString();
                }

                return string.Create(CultureInfo.InvariantCulture, $"revision {revision}");
            }
        }

        /// <summary>The restore that may have replaced this cluster; null if the cluster has a quorum, or nothing records one.</summary>
        public Successor? Successor
        {
            get
            {
                bool isRestoring = facts.Hosts.Any(host => host.Restore is not null);
                if (facts.HasQuorum || isRestoring || facts.ClusterId is not { } id)
                {
                    return null;
                }

                // A restore whose cluster has never run has the revision 0.
                IEnumerable<Timeline> inRecords = facts.OwnRecords.Where(record => record.Revision > 0).Select(record => record.Timeline);
                IEnumerable<Timeline> inCopies =
                    facts.Copies.Where(facts.Copies.MayBeFromRealRecovery).Select(copy => copy.Timeline).OfType<Timeline>();
                Timeline? later = inRecords.Concat(inCopies).FirstOrDefault(timeline => timeline.IsRestoredSince(id));
                if (later is null)
                {
                    return null;
                }

                bool answers = facts.View.Answers.Concat(facts.Health).Any(row => row.ClusterId == later.ClusterId);
                return new(later, answers);
            }
        }

        private IEnumerable<ClusterRecord> OwnRecords
            => facts.Hosts.SelectMany(host => host.Records).Where(record => record.Uid == facts.Identity.Uid);

        /// <summary>Returns the revision that a member serves, or else has stored; null if it is unknown.</summary>
        public long? LatestRevisionOn(EtcdMember member)
            => facts.Data.Keys.GetValueOrDefault(member)?.Revision
                ?? facts.Data.Compared.FirstOrDefault(row => row.Member == member)?.Revision
                ?? facts.HostOf(member)?.Position?.Revision;

        /// <summary>Returns those of some members whose data is not known to exist outside them.</summary>
        public IEnumerable<EtcdMember> WithOnlyCopy(IReadOnlyList<EtcdMember> members)
        {
            EtcdMember[] others = [.. facts.Voters.Except(members).Where(facts.IsHealthy)];
            bool isClusterInDoubt = facts.MayHaveLostData || facts.ListVerdict.Is(MemberListDoubt.Disputed);
            bool areOthersTrusted = facts.HasQuorum && others.Length > 0 && !isClusterInDoubt;
            long revisionOfOthers = others.Max(facts.LatestRevisionOn) ?? 0;
            foreach (EtcdMember member in members)
            {
                long? revision = facts.LatestRevisionOn(member);
                bool hasNoFiles = facts.HostOf(member) is { ClusterId: null, Data.DatabaseSize: null };
                if (hasNoFiles || revision <= KnownRevision.Empty)
                {
                    continue;
                }

                bool isAhead = !facts.IsHealthy(member) && revision > revisionOfOthers;
                if (isAhead || !areOthersTrusted)
                {
                    yield return member;
                }
            }
        }

        /// <summary>Checks whether a printed command has copied a member's data, and etcd has not run on that data since.</summary>
        public bool IsCopyFromStop(DataCopy copy)
        {
            if (copy is not DirectoryCopy directory || !OtherDatabase.IsAdvisedCopy(copy.Path))
            {
                return false;
            }

            ExaminedHost? host = facts.HostOf(directory.Host);
            return host?.Position is not null && !host.Etcd.IsRunning && host.Position.Index == copy.Index;
        }

        /// <summary>A shared name or address only selects the copies to ask the operator about. It does not identify them.</summary>
        public bool SharesMember(DataCopy copy)
        {
            IReadOnlyList<EtcdSnapshotMember>? members = copy.Damaged?.Members ?? copy.StoredMembers;
            if (members is null)
            {
                return false;
            }

            if (members.Count == 0)
            {
                // The damage may have destroyed the member list.
                return copy.Damaged is not null || copy.IsSalvaged;
            }

            return members.Any(facts.Membership.IsInTopology);
        }

        private DataCopy? FindCopyAbove(long revision)
        {
            // Without the UID key, nothing shows on which timeline the members' data is, so no copy can be placed relative to that data.
            KnownRevision present = new(revision, "the members' data", Timeline: null);
            return facts.Copies.Where(facts.CanShowEmptyStart)
                .Where(copy => CopyComparison.Compare(facts.History, copy.Reliable?.WithoutTimeline(), present).MayBeBetter)
                .MaxBy(copy => copy.Revision);
        }

        private bool CanShowEmptyStart(DataCopy copy)
        {
            // EtcdHa's own backups name their timeline, so they show a loss as a break.
            bool isBareSnapshot = copy is SnapshotCopy { Backup: null, IsReadable: true };
            bool isUsableDirectory = copy is DirectoryCopy && (copy.IsReadable || copy.Damaged is not null);
            if (!isBareSnapshot && !isUsableDirectory)
            {
                return false;
            }

            if (!facts.SharesMember(copy) || OtherDatabase.IsLeftOnPurpose(copy.Path))
            {
                return false;
            }

            // With a random token, a copy of this cluster would have been recognized by its member IDs.
            if (copy.Owner == Ownership.Unknown)
            {
                return !InitialClusterToken.IsRandom(facts.Topology.InitialClusterToken);
            }

            return copy.Owner == Ownership.Ours;
        }
    }
}
