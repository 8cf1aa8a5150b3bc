using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Where a name leads from one host.</summary>
internal enum NameState
{
    Right,
    Unknown,

    /// <summary>It may be wrong, or it will be after etcd's next start.</summary>
    Doubtful,
    Wrong,
}

/// <summary>One host's output of <see cref="NameCheck.Script"/>. It is a claim, so its addresses are only compared and shown.</summary>
/// <param name="From">The host's name in a sentence.</param>
/// <param name="ProcessId">The etcd in a container whose copy of /etc/hosts was read; null for none.</param>
internal sealed record NameAnswer(string From, RemoteAnswer Answer, int? ProcessId = null)
{
    /// <summary>The addresses that the host finds; null if they are unknown.</summary>
    public string[]? OnHost(string name) => AddressesIn("name", name);

    /// <summary>The addresses that the running etcd finds; null unless its copy of /etc/hosts differs from the host's.</summary>
    public string[]? InPod(string name) => AddressesIn("name-in-pod", name);

    public bool IsInHostsFile(string name) => Answer.Values("name-listed").Contains(name);

    public NameState StateOf(NamedEndpoint target)
    {
        NameState onHost = StateOf(target, OnHost(target.Name));
        if (InPod(target.Name) is not { } copied)
        {
            return onHost;
        }

        NameState inPod = StateOf(target, copied);
        return inPod == NameState.Right && onHost >= NameState.Doubtful ? NameState.Doubtful : inPod;
    }

    public NameState StateOf(NamedEndpoint target, string[]? addresses)
    {
        if (addresses is null)
        {
            return NameState.Unknown;
        }

        // etcd does not connect to itself. On Debian, a host's own name is 127.0.1.1, and a NAT address may not work from inside.
        bool isAbsentOrForeign = addresses.Length == 0 || addresses.Any(target.IsOtherHost);
        if (From == target.Member.Name)
        {
            return isAbsentOrForeign ? NameState.Doubtful : NameState.Right;
        }

        if (isAbsentOrForeign)
        {
            return NameState.Wrong;
        }

        if (addresses.Contains(target.Member.Address))
        {
            return NameState.Right;
        }

        if (addresses.Any(IpLiteral.IsLoopback) && !MemberRules.IsLocal(target.Member))
        {
            return NameState.Wrong;
        }

        return addresses.Any(target.WillListenOn) ? NameState.Right : StateByConnections(target, addresses);
    }

    // A NAT address, or a second address of the host, answers like the member's own address.
    private NameState StateByConnections(NamedEndpoint target, string[] addresses)
    {
        ConnectResult byName = addresses.Max(address => ResultAt(target, address));
        ConnectResult byAddress = ResultAt(target, target.Member.Address);
        return byName switch
        {
            ConnectResult.Accepted when byAddress == ConnectResult.Refused && !target.IsListening => NameState.Wrong,
            ConnectResult.Accepted => NameState.Right,
            ConnectResult.Refused when byAddress == ConnectResult.Accepted => NameState.Wrong,
            ConnectResult.Failed => NameState.Wrong,
            _ => NameState.Doubtful,
        };
    }

    private ConnectResult ResultAt(NamedEndpoint target, string address)
    {
        string[]? row = Answer.Rows("name-connect", 4)
            .FirstOrDefault(one => one[0] == target.Name && IpLiteral.Canonical(one[1]) == address);
        return row is null ? ConnectResult.Unknown : ReachabilityCheck.ResultOf(Answer, row[2], row[3]);
    }

    private string[]? AddressesIn(string key, string name)
    {
        if (Answer.Rows(key, 2).FirstOrDefault(row => row[0] == name) is not { } found)
        {
            return null;
        }

        string[] words = found[1].Split(' ', StringSplitOptions.RemoveEmptyEntries);
        string[] addresses = [.. words.Where(word => IpLiteral.TryParse(word, out _)).Select(IpLiteral.Canonical).Distinct()];
        return words.Length > 0 && addresses.Length == 0 ? null : addresses;
    }
}
