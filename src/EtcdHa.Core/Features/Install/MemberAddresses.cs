using System.Net;
using System.Net.Sockets;
using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Features.Install;

/// <summary>Completes new members whose address is a DNS name. The preflight later checks that each host has its address.</summary>
internal static class MemberAddresses
{
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(10);

    /// <inheritdoc cref="Resolve(IReadOnlyList{EtcdMember}, Func{string, IPAddress[]})"/>
    public static EtcdMember Resolve(EtcdMember member) => Resolve([member])[0];

    /// <summary>Looks up each name on the workstation. The name stays in the member's URLs, and SSH connects to it.</summary>
    /// <exception cref="EtcdTopologyException"><c>MemberAddressUnresolved</c>.</exception>
    public static EtcdMember[] Resolve(IReadOnlyList<EtcdMember> members, Func<string, IPAddress[]>? lookUp = null)
    {
        List<EtcdMember> resolved = [];
        foreach (EtcdMember member in members)
        {
            if (NameOf(member) is not { } name)
            {
                resolved.Add(member);
                continue;
            }

            string[] addresses = Candidates((lookUp ?? LookUp)(name));
            if (addresses.Length != 1)
            {
                throw Unresolved(member, addresses, members);
            }

            resolved.Add(member with
            {
                Address = addresses[0],
                DnsName = member.DnsName ?? name,
                Ssh = member.SshTargetOrDefault(),
            });
        }

        return [.. resolved];
    }

    private static string? NameOf(EtcdMember member) => DnsNames.AsHostName(member.Address ?? "");

    // All members need the same address family, so a name that has both stands for its IPv4 address.
    private static string[] Candidates(IPAddress[] found)
    {
        IPAddress[] routable = [.. found.Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal)];
        IPAddress[] four = [.. routable.Where(address => address.AddressFamily == AddressFamily.InterNetwork)];
        return [.. (four.Length > 0 ? four : routable).Select(IpLiteral.Format).Distinct()];
    }

    private static IPAddress[] LookUp(string name)
    {
        using var limit = new CancellationTokenSource(LookupTimeout);
        try
        {
            return EtcdEndpoint.ResolveAsync(name, limit.Token).GetAwaiter().GetResult();
        }
        catch (Exception e) when (e is EtcdConnectionException or ArgumentException)
        {
            return [];
        }
    }

    // One command for all members, because their names usually fail together. It could not repeat a member's other settings.
    private static EtcdTopologyException Unresolved(EtcdMember failed, string[] addresses, IReadOnlyList<EtcdMember> members)
    {
        bool arePlain = members.All(member => member == new EtcdMember(member.Name, member.Address));
        IReadOnlyList<EtcdMember> replaced = arePlain ? members : [failed];
        string found = addresses.Length == 0 ? "no address of another host" : $"several addresses ({string.Join(", ", addresses)})";
        CommandLine command = new($"$members = {string.Join(", ", replaced.Select(Definition))}");
        return new(EtcdError.MemberAddressUnresolved, failed.Name, failed.Address, found, string.Join(", ", replaced), command);
    }

    private static string Definition(EtcdMember member)
    {
        string start = $"New-EtcdMember {CommandText.Argument(member.Name)}";
        return NameOf(member) is { } name
            ? $"({start} (Read-Host 'IP address of {name}') -DnsName {CommandText.Argument(member.DnsName ?? name)})"
            : $"({start} {CommandText.Argument(member.Address)})";
    }
}
