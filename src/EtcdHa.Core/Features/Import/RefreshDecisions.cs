using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.Import;

/// <summary>A change that a refresh makes only if the operator confirms it.</summary>
/// <param name="Source">Who reports the change, such as "only the host of infra2".</param>
/// <param name="IsRequired">Whether the refresh cannot go on without the change, as with another member list.</param>
internal sealed record RefreshQuestion(string Source, string Change, bool IsRequired);

/// <summary>
/// Decides what a refresh takes from the hosts: what most of them say, or what the operator confirms. Only the hosts of the outdated
/// topology count, because whoever can change the member list can name any number of other hosts.
/// </summary>
/// <param name="onKnownHosts">The current names of the members on the outdated topology's hosts.</param>
/// <param name="hostCount">The number of hosts in the outdated topology.</param>
internal sealed class RefreshDecisions(IReadOnlyCollection<string> onKnownHosts, int hostCount, Func<RefreshQuestion, bool> isConfirmed)
{
    public List<RefreshQuestion> Questions { get; } = [];

    public List<string> Warnings { get; } = [];

    /// <summary>Returns the value of most known hosts, or else the most common value of all hosts; null if no host has one.</summary>
    /// <param name="found">The values, by member name.</param>
    public HostClaim<string, T>? MostCommon<T>(IReadOnlyDictionary<string, T> found)
    {
        HostClaim<string, T>? ofKnownHosts = MostHosts.Say(found.Keys.Where(onKnownHosts.Contains), name => found[name], hostCount);
        if (ofKnownHosts is not null && ofKnownHosts.IsMajority)
        {
            return ofKnownHosts;
        }

        // With this count, the result is never a majority.
        return MostHosts.Say(found.Keys, name => found[name], hostCount: int.MaxValue);
    }

    /// <summary>Returns the new value of a setting that all members share.</summary>
    /// <param name="setting">The name in messages, such as "image repository".</param>
    /// <param name="found">The values, by member name. Null means that the host lacks the setting, which removes nothing.</param>
    /// <param name="runsCode">Whether a value needs a confirmation even if most hosts have it.</param>
    public T DecideValue<T>(string setting, T current, IReadOnlyDictionary<string, T> found, Func<T, bool>? runsCode = null)
    {
        if (MostCommon(found) is not { } common)
        {
            return current;
        }

        if (!common.IsUndisputed)
        {
            Warnings.Add($"The topology keeps its {setting}, because {Names(common.Hosts)} and {Names(common.Others)} do not agree on it.");
            return current;
        }

        if (common.Others.Count > 0)
        {
            Warnings.Add($"The {setting} of {Names(common.Others)} differs from that of most hosts, and was ignored. Run Get-EtcdCluster.");
        }

        T value = common.Value;
        if (value is null || value.Equals(current))
        {
            return current;
        }

        return Accepts(common.Hosts, $"set the {setting} to {value}", runsCode?.Invoke(value) == true) ? value : current;
    }

    /// <summary>Returns each member's new items of a list, such as its extra arguments.</summary>
    /// <param name="item">The name of one item in messages, such as "argument".</param>
    /// <param name="current">Returns a member's items in the topology.</param>
    /// <param name="found">The items on the hosts, by member name.</param>
    /// <param name="runsCode">Whether a new item needs a confirmation even if most hosts have it.</param>
    public Dictionary<string, IReadOnlyList<T>> DecideLists<T>(
        string item, Func<string, IReadOnlyList<T>> current, Dictionary<string, IReadOnlyList<T>> found, bool runsCode = false)
    {
        List<(string Member, ListChange<T> Change)> reports = [];
        foreach ((string member, IReadOnlyList<T> items) in found)
        {
            reports.AddRange(Compare(current(member), items).Select(change => (member, change)));
        }

        ILookup<ListChange<T>, string> hostsByChange = reports.ToLookup(report => report.Change, report => report.Member);
        List<ListChange<T>> accepted = [];
        foreach (IGrouping<ListChange<T>, string> hosts in hostsByChange)
        {
            ListChange<T> change = hosts.Key;
            string verb = change.IsAdded ? "add" : "remove";
            if (Accepts([.. hosts], $"{verb} the {item} {Redacted(change.Item)}", runsCode && change.IsAdded))
            {
                accepted.Add(change);
            }
        }

        return found.Keys.ToDictionary(member => member, NewItemsOf);

        IReadOnlyList<T> NewItemsOf(string member)
        {
            if (Compare(current(member), found[member]).All(accepted.Contains))
            {
                return found[member];
            }

            // If one of a member's changes was declined, the member gets its accepted changes and those of most hosts.
            ListChange<T>[] changes =
                [.. accepted.Where(change => hostsByChange[change].Contains(member) || IsAgreed([.. hostsByChange[change]]))];
            IEnumerable<T> removed = changes.Where(change => !change.IsAdded).Select(change => change.Item);
            IEnumerable<T> added = changes.Where(change => change.IsAdded).Select(change => change.Item);
            return [.. current(member).Except(removed).Union(added)];
        }
    }

    /// <summary>Checks whether a change that these hosts report is taken. Unless most hosts decide that, it becomes a question.</summary>
    public bool Accepts(IReadOnlyList<string> hosts, string change, bool runsCode = false)
    {
        if (IsAgreed(hosts) && !runsCode)
        {
            return true;
        }

        return Ask(new(DescribeSource(hosts), change, IsRequired: false));
    }

    /// <summary>Asks for a change without which the refresh cannot go on, unless most hosts report it.</summary>
    /// <param name="hosts">Empty if only etcd reports the change.</param>
    public void Require(IReadOnlyList<string> hosts, string change)
    {
        if (!IsAgreed(hosts))
        {
            Ask(new(DescribeSource(hosts), change, IsRequired: true));
        }
    }

    /// <summary>Asks for a change without which the refresh cannot go on, and which only one host can report.</summary>
    public void RequireOperator(string reportedBy, string change) => Ask(new(DescribeSource([reportedBy]), change, IsRequired: true));

    private static string Names(IEnumerable<string> hosts) => string.Join(", ", hosts.Order(StringComparer.Ordinal));

    private static string Redacted<T>(T item) => Redaction.DiffLines($"{item}".ReplaceLineEndings(" "))[0];

    private static IEnumerable<ListChange<T>> Compare<T>(IReadOnlyList<T> before, IReadOnlyList<T> after)
    {
        IEnumerable<ListChange<T>> added = after.Except(before).Select(item => new ListChange<T>(IsAdded: true, item));
        IEnumerable<ListChange<T>> removed = before.Except(after).Select(item => new ListChange<T>(IsAdded: false, item));
        return added.Concat(removed);
    }

    // The only host of a cluster is a majority, but still only one host.
    private bool IsAgreed(IReadOnlyList<string> hosts)
    {
        HostClaim<string, bool>? known = MostHosts.Say(hosts.Where(onKnownHosts.Contains), _ => true, hostCount);
        return known is not null && known.IsMajority && known.Hosts.Count > 1;
    }

    private string DescribeSource(IReadOnlyList<string> hosts)
    {
        if (hosts.Count == 0)
        {
            return "only etcd, which any member can change";
        }

        if (hosts.Count == 1)
        {
            return $"only the host of {hosts[0]}";
        }

        return IsAgreed(hosts) ? $"the hosts of {Names(hosts)}" : $"only the hosts of {Names(hosts)}";
    }

    private bool Ask(RefreshQuestion question)
    {
        Questions.Add(question);
        return isConfirmed(question);
    }

    private sealed record ListChange<T>(bool IsAdded, T Item);
}
