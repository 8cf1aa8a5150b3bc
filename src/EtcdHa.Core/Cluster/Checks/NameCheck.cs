using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks that the DNS names in the members' URLs lead to those members from each host.</summary>
internal static class NameCheck
{
    private const EtcdHostCheckKind Kind = EtcdHostCheckKind.DnsName;

    /// <summary>Returns an empty script if there are no names.</summary>
    /// <param name="own">The name of the host's own member, to which the host makes no connection.</param>
    /// <param name="processId">See <see cref="ProcessOf"/>; null to ask only the host.</param>
    public static string Script(IEnumerable<NamedEndpoint> targets, string own, int? processId = null)
    {
        string calls = string.Concat(
            from target in targets
            let port = target.Member.Name == own ? 0 : target.Port
            select $"check_name {PosixShell.Join(target.Name, target.Member.Address)} {port} {processId} &\n");
        return calls.Length == 0 ? "" : $"{CheckFunctions.Connect}{NameLookup.QuickFunctions}{calls}wait\n".ReplaceLineEndings("\n");
    }

    /// <summary>Returns the host's etcd if it runs in a container, and therefore has a copy of /etc/hosts; otherwise null.</summary>
    public static int? ProcessOf(HostEtcd host) => host.Own.FirstOrDefault(etcd => etcd.Container.Length > 0)?.Id;

    /// <summary>Looks up names on a host that needs no other check. After a failure, the answer is that nothing is known.</summary>
    /// <param name="from">The host's name in a sentence.</param>
    /// <param name="etcd">The query for an etcd that will keep running there; null for none.</param>
    public static async Task<NameAnswer> QueryAsync(
        HostSession session, string from, IReadOnlyList<NamedEndpoint> targets, HostQuery<HostEtcd>? etcd,
        CancellationToken cancellationToken)
    {
        try
        {
            int? processId = etcd is null ? null : ProcessOf(await session.QueryAsync(etcd, cancellationToken));
            HostQuery lookups = new(Script(targets, from, processId));
            return new(from, await session.QueryAsync([lookups], cancellationToken, mayFail: true), processId);
        }
        catch (EtcdHaException)
        {
            return new(from, new(session.HostName, ""));
        }
    }

    /// <summary>Returns one result for a name, with the answers of all hosts.</summary>
    public static CheckResult Evaluate(NamedEndpoint target, IReadOnlyList<NameAnswer> answers)
        => Judge(target, answers) with { Target = target.Name };

    private static CheckResult Judge(NamedEndpoint target, IReadOnlyList<NameAnswer> answers)
    {
        ILookup<NameState, NameAnswer> states = answers.ToLookup(answer => answer.StateOf(target));
        NameAnswer[] odd = [.. answers.Where(answer => answer.StateOf(target) >= NameState.Doubtful)];
        if (odd.Length > 0)
        {
            string finding = Describe(target, odd);
            NameAnswer[] right = [.. states[NameState.Right].Where(answer => answer.From != target.Member.Name)];
            if (right.Length > 0)
            {
                finding += $". The name is correct on {Hosts(right)}";
            }

            bool isError = target.IsRequired && states.Contains(NameState.Wrong);
            return isError ? Error(Kind, finding, Remedy(target, odd)) : Warn(Kind, finding, Remedy(target, odd));
        }

        if (states.Contains(NameState.Unknown))
        {
            return Warn(
                Kind,
                $"it is unknown what {target.Name} resolves to on {Hosts(states[NameState.Unknown])}: the lookup gave no answer in time, "
                    + "or could not run",
                $"Check there that the name resolves to {target.Member.Address}.");
        }

        return Pass(Kind, $"{target.Name} leads to {target.Member} from {Hosts(answers)}");
    }

    private static string Describe(NamedEndpoint target, NameAnswer[] odd)
    {
        IEnumerable<string> found =
            from answer in odd
            let copy = WrongCopy(target, answer)
            let addresses = copy ?? answer.OnHost(target.Name)!
            let text = addresses.Length == 0 ? "no address" : string.Join(" and ", addresses.Take(MostHosts.MaxAddresses))
            group answer by $"to {text} {(copy is null ? "on" : "for the running etcd on")}" into same
            select $"{same.Key} {Hosts(same)}";
        return $"{target.Name} resolves {string.Join(", and ", found)}, but {target.Member} has the address {target.Member.Address}";
    }

    private static Message Remedy(NamedEndpoint target, NameAnswer[] odd)
    {
        NameAnswer[] wrongHosts = [.. odd.Where(answer => answer.StateOf(target, answer.OnHost(target.Name)) >= NameState.Doubtful)];
        NameAnswer[] listing = [.. wrongHosts.Where(answer => answer.IsInHostsFile(target.Name))];
        List<string> sentences = [];
        if (wrongHosts.Length > listing.Length)
        {
            sentences.Add($"Point {target.Name} to {target.Member.Address} in DNS, and wait until the hosts' caches have expired.");
        }

        if (listing.Length > 0)
        {
            sentences.Add($"Point {target.Name} to {target.Member.Address} in /etc/hosts on {Hosts(listing)}.");
        }

        string? possibleNat = wrongHosts.SelectMany(answer => answer.OnHost(target.Name)!).FirstOrDefault(MayBeNat);
        if (possibleNat is not null)
        {
            sentences.Add($"If {possibleNat} is meant to lead to {target.Member}, make it forward port {target.Port} instead.");
        }

        // A restart would renew the copy too, but it costs the quorum while another member is down.
        NameAnswer[] copies = [.. odd.Where(NeedsNewCopy)];
        if (copies.Length > 0)
        {
            sentences.Add("A running etcd has its own copy of /etc/hosts, which you can update without a restart.");
        }

        IEnumerable<Message> updates = copies.Select(answer
            => ShellSteps.Step(Effect.ChangesHost, $"On {answer.From}, run:", $"cp /etc/hosts /proc/{answer.ProcessId}/root/etc/hosts"));
        return Message.Join(updates.Prepend(string.Join(' ', sentences)));

        bool MayBeNat(string address)
            => address != target.Member.Address && !target.IsOtherHost(address) && !IpLiteral.IsLoopback(address);

        bool NeedsNewCopy(NameAnswer answer) => answer.ProcessId is not null
            && (WrongCopy(target, answer) is not null || (listing.Contains(answer) && answer.InPod(target.Name) is null));
    }

    private static string[]? WrongCopy(NamedEndpoint target, NameAnswer answer)
        => answer.InPod(target.Name) is { } copy && answer.StateOf(target, copy) >= NameState.Doubtful ? copy : null;

    private static string Hosts(IEnumerable<NameAnswer> answers) => string.Join(", ", answers.Select(answer => answer.From));
}
