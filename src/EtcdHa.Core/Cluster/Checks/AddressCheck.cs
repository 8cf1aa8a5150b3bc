using System.Net;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks that the member's address is assigned to the host, because etcd listens on that address.</summary>
internal sealed class AddressCheck : IHostCheck
{
    /// <summary>The host's addresses; empty if they are unknown.</summary>
    public static HostQuery<IPAddress[]> Addresses { get; } = new(
        """
        if command -v ip >/dev/null; then ip -o addr show | sed -n 's/.* inet6\{0,1\} \([^ /]*\).*/address|\1/p'
        else hostname -I | tr ' ' '\n' | sed -n 's/^\(..*\)/address|\1/p'; fi
        """,
        answer => [.. answer.Values("address").Where(a => IPAddress.TryParse(a, out _)).Select(IPAddress.Parse)]);

    public static bool IsRoutable(IPAddress address) => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal;

    public bool RunsInCauseSearch(HostKind kind, bool isSuspect) => isSuspect;

    public HostQuery Query(CheckSubject subject) => Addresses;

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        IPAddress[] own = answer.Of(Addresses);
        string others = string.Join(", ", own.Where(IsRoutable));
        string desired = subject.Member.Address;
        yield return own.Length == 0 ? Unknown(EtcdHostCheckKind.Address, "its addresses")
            : own.Contains(IPAddress.Parse(desired)) ? Pass(EtcdHostCheckKind.Address, $"{desired} is one of the host's addresses")
            : Error(
                EtcdHostCheckKind.Address,
                $"the member's address {desired} is not one of the host's addresses ({others}), so etcd cannot listen on it",
                "Set the member's Address to the IP address of one of the host's network interfaces; a NAT address does not work. "
                    + "If SSH connects to the wrong host, correct the member's SSH target instead.");
    }
}
