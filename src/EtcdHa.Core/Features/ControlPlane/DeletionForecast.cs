using System.Globalization;
using EtcdHa.Core.Documents.Snapshots;
using static EtcdHa.EtcdObjectRiskState;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// What Kubernetes' controllers would delete if they started now. It leaves out routine cleanups, such as those of finished Jobs, and
/// whatever operators do.
/// </summary>
/// <param name="Risks">Those that cost the most come first.</param>
/// <param name="Unlisted">The types about which nothing is known.</param>
internal sealed record DeletionForecast(IReadOnlyList<EtcdObjectRisk> Risks, IReadOnlyList<string> Unlisted)
{
    public const string Pods = "pods";
    public const string StatefulSets = "statefulsets.apps";

    /// <summary>The types that hold data, or whose deletion takes data with it.</summary>
    public static IReadOnlyList<string> DataTypes { get; } =
        [ObjectKey.Volumes, ObjectKey.VolumeClaims, ObjectKey.Namespaces, ObjectKey.Definitions, ObjectKey.Secrets, StatefulSets];

    public static DeletionForecast Of(LiveObjects live)
    {
        Graph graph = new(live);
        IEnumerable<EtcdObjectRisk> risks = graph.FindDeleted().Concat(graph.FindMissing())
            .OrderBy(risk => Rank(risk.ResourceType)).ThenBy(risk => risk.State).ThenBy(risk => risk.ToString(), StringComparer.Ordinal);
        return new([.. risks], live.Unlisted);
    }

    // A controller can create Pods and ReplicaSets again, and they are the most numerous.
    private static int Rank(string type)
    {
        if (type is Pods or "replicasets.apps")
        {
            return int.MaxValue;
        }

        return DataTypes.TakeWhile(other => other != type).Count();
    }

    /// <summary>A reason to delete an object. It applies when all objects that it waits for are deleted.</summary>
    /// <param name="isCertain">False if it also depends on a type that was not listed.</param>
    private sealed class Cause(LiveObject target, string reason, bool isCertain)
    {
        public LiveObject Target => target;

        public string Reason => reason;

        public bool IsCertain => isCertain;

        public int Waiting { get; set; }
    }

    private sealed class Graph
    {
        private readonly LiveObjects _live;
        private readonly HashSet<string> _listed;
        private readonly ILookup<(string Group, string Kind), ServedType> _kinds;
        private readonly ILookup<string, LiveObject> _byUid;
        private readonly Dictionary<(string Type, string Namespace, string Name), LiveObject> _byName = [];
        private readonly Dictionary<(string Namespace, string ClaimPrefix), LiveObject> _sets = [];
        private readonly Dictionary<LiveObject, List<Cause>> _waiting = [];
        private readonly Queue<Cause> _certain = [];
        private readonly Queue<Cause> _uncertain = [];

        public Graph(LiveObjects live)
        {
            _live = live;
            _listed = [.. live.Listed.Select(type => type.Name)];

            // The garbage collector also accepts a kind in lower case.
            _kinds = live.Listed.ToLookup(type => (type.Group, type.Kind.ToUpperInvariant()));
            _byUid = live.Objects.ToLookup(item => item.Uid);
            foreach (LiveObject item in live.Objects)
            {
                _byName[(item.Type, item.Namespace, item.Name)] = item;
                foreach (string template in item.Retention?.Templates ?? [])
                {
                    _sets[(item.Namespace, $"{template}-{item.Name}")] = item;
                }
            }
        }

        public List<EtcdObjectRisk> FindDeleted()
        {
            foreach (LiveObject item in _live.Objects)
            {
                AddOwnDeletion(item);
                AddContainers(item);
                AddOwners(item);
                AddReference(item);
                AddStatefulSet(item);
            }

            // All that is certain comes first, so that a doubt cannot hide it.
            Dictionary<LiveObject, EtcdObjectRisk> risks = [];
            Spread(WouldBeDeleted, _certain);
            Spread(Unknown, _uncertain);
            return [.. risks.Values];

            void Spread(EtcdObjectRiskState state, Queue<Cause> causes)
            {
                while (causes.TryDequeue(out Cause? cause))
                {
                    LiveObject item = cause.Target;
                    string reason = state == Unknown && cause.IsCertain ? $"only if {cause.Reason}" : cause.Reason;
                    if (!risks.TryAdd(item, Risk(state, item.Reference, reason)))
                    {
                        continue;
                    }

                    foreach (Cause next in _waiting.GetValueOrDefault(item) ?? [])
                    {
                        next.Waiting--;
                        if (next.Waiting == 0)
                        {
                            (next.IsCertain ? causes : _uncertain).Enqueue(next);
                        }
                    }
                }
            }
        }

        public IEnumerable<EtcdObjectRisk> FindMissing()
        {
            foreach (IGrouping<string, LiveObject> content in _live.Objects.GroupBy(item => item.Namespace))
            {
                LiveReference space = new(ObjectKey.Namespaces, "", content.Key);
                if (content.Key.Length > 0 && _listed.Contains(space.Type) && Find(space) is null)
                {
                    yield return Risk(Missing, space, $"it still has {Plural.Of(content.Count(), "object")}");
                }
            }

            foreach (LiveObject item in _live.Objects)
            {
                if (item.BoundTo is { } other && _listed.Contains(other.Type) && Find(other) is null)
                {
                    string earlier = Find(other with { Uid = "" }) is null ? "it" : "an earlier one with this name";
                    yield return Risk(Missing, other, $"{item} is bound to {earlier}");
                }
            }
        }

        private static EtcdObjectRisk Risk(EtcdObjectRiskState state, LiveReference item, string reason)
            => new() { State = state, ResourceType = item.Type, Namespace = item.Namespace, Name = item.Name, Reason = reason };

        private LiveObject? Find(LiveReference reference)
        {
            LiveObject? found = _byName.GetValueOrDefault((reference.Type, reference.Namespace, reference.Name));
            return reference.Uid.Length == 0 || found?.Uid == reference.Uid ? found : null;
        }

        private void Add(LiveObject target, string reason, IEnumerable<LiveObject> after, bool isCertain = true)
        {
            Cause cause = new(target, reason, isCertain);
            foreach (LiveObject other in after)
            {
                _waiting.TryAdd(other, []);
                _waiting[other].Add(cause);
                cause.Waiting++;
            }

            if (cause.Waiting == 0)
            {
                (isCertain ? _certain : _uncertain).Enqueue(cause);
            }
        }

        private void AddOwnDeletion(LiveObject item)
        {
            if (item.IsBeingDeleted)
            {
                Add(item, "its deletion has begun", []);
            }
        }

        // Kubernetes leaves the objects of a missing namespace alone.
        private void AddContainers(LiveObject item)
        {
            if (Find(new(ObjectKey.Namespaces, "", item.Namespace)) is { } space)
            {
                Add(item, "its namespace would be deleted", [space]);
            }

            if (Find(new(ObjectKey.Definitions, "", item.Type)) is { } definition)
            {
                Add(item, "its definition would be deleted", [definition]);
            }
        }

        // The garbage collector looks for an owner only in the dependent's namespace, and deletes the dependent if no owner is left.
        private void AddOwners(LiveObject item)
        {
            List<LiveObject> present = [];
            LiveOwner? unknown = null;
            foreach (LiveOwner owner in item.Owners)
            {
                ServedType? type = _kinds[(owner.Group, owner.Kind.ToUpperInvariant())].FirstOrDefault();
                LiveObject? found = type is null
                    ? _byUid[owner.Uid].FirstOrDefault()
                    : Find(new(type.Name, type.IsNamespaced ? item.Namespace : "", owner.Name, owner.Uid));
                bool isUnresolvable = type?.IsNamespaced == true && item.Namespace.Length == 0;
                if (isUnresolvable || found?.KeepsDependents == true)
                {
                    return;
                }

                if (found is not null)
                {
                    present.Add(found);
                }
                else if (type is null)
                {
                    unknown = owner;
                }
            }

            if (item.HasMoreOwners)
            {
                Add(item, $"only its first {item.Owners.Count} owners were checked", present, isCertain: false);
            }
            else if (unknown is not null)
            {
                Add(item, $"the type of its owner {unknown.Kind} {unknown.Name} cannot be listed", present, isCertain: false);
            }
            else if (present.Count > 0)
            {
                Add(item, $"its owner {present[0]} would be deleted", present);
            }
            else if (item.Owners.Count > 0)
            {
                Add(item, $"its owner {item.Owners[0].Kind} {item.Owners[0].Name} is missing", []);
            }
        }

        private void AddReference(LiveObject item)
        {
            if (item.DeletedWithout is not { } needed)
            {
                return;
            }

            if (!_listed.Contains(needed.Type))
            {
                Add(item, $"it needs {needed}, whose type cannot be listed", [], isCertain: false);
            }
            else if (Find(needed) is { } found)
            {
                Add(item, $"{needed} would be deleted", [found]);
            }
            else
            {
                Add(item, Find(needed with { Uid = "" }) is null ? $"{needed} is missing" : $"{needed} has another UID", []);
            }
        }

        // The StatefulSet's controller first adds the owner references that its policy calls for.
        private void AddStatefulSet(LiveObject claim)
        {
            int dash = claim.Name.LastIndexOf('-');
            if (claim.Type != ObjectKey.VolumeClaims || dash < 0
                || !int.TryParse(claim.Name[(dash + 1)..], NumberStyles.None, CultureInfo.InvariantCulture, out int ordinal)
                || !_sets.TryGetValue((claim.Namespace, claim.Name[..dash]), out LiveObject? set))
            {
                return;
            }

            VolumeClaimRetention policy = set.Retention!;
            if (policy.DeletesWithSet && !set.KeepsDependents)
            {
                Add(claim, $"{set} would be deleted", [set]);
            }

            bool isSurplus = ordinal < policy.FirstOrdinal || ordinal - policy.FirstOrdinal >= policy.Replicas;
            bool knowsPods = _listed.Contains(Pods);
            bool mayHavePod = !knowsPods || Find(new(Pods, set.Namespace, set.Name + claim.Name[dash..])) is not null;
            if (policy.DeletesWhenScaled && isSurplus && mayHavePod)
            {
                Add(claim, $"{set} is scaled down to {Plural.Of(policy.Replicas, "replica")}", [], knowsPods);
            }
        }
    }
}
