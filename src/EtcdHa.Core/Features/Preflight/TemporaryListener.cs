using System.Globalization;
using System.Net;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>
/// Listens on a member's client and peer ports while etcd does not use them, so that the other hosts can test their connections. It uses
/// systemd-socket-activate, which every host with systemd has, and runs <c>true</c> for each connection.
/// </summary>
internal static class TemporaryListener
{
    /// <summary>The start of the word that marks a listener's command line.</summary>
    public const string MarkerPrefix = "etcdha-preflight-";

    /// <summary>
    /// The listener then exits by itself, which frees the ports even if the workstation crashes or the connection is lost.
    /// </summary>
    public static readonly TimeSpan MaxLifetime = TimeSpan.FromSeconds(45);

    /// <summary>Starts the listener and prints its ports, unless the host has an etcd manifest.</summary>
    public static string Script(CheckSubject subject, string marker) => $"""
        manifest={PosixShell.Quote(MemberItems.ManifestPath)} marker={PosixShell.Quote(marker)} lifetime={(int)MaxLifetime.TotalSeconds}
        address={PosixShell.Quote(Literal(subject.Member))} hex_address={Address(subject.Member)}
        set -- {string.Join(' ', Ports(subject))}
        {ShellScript.Load("listener-start.sh")}
        """;

    /// <summary>Stops the listener, waits for it to exit, and prints whether it was still running.</summary>
    public static string StopScript(string marker) => HostProcesses.MarkedFunction([marker]) + ShellScript.Load("listener-stop.sh");

    /// <summary>
    /// Returns a query that stops the listeners of earlier commands if the given process is one of them. The result says whether it was.
    /// </summary>
    public static HostQuery<bool> StopLeftover(int processId) => new(
        HostProcesses.MarkedFunction([MarkerPrefix])
            + string.Create(CultureInfo.InvariantCulture, $"marked | grep -qx {processId} || exit 0\n") + StopScript(MarkerPrefix),
        answer => answer.Value("listener-was") is not null);

    public static int[] Ports(CheckSubject subject)
        => [subject.Member.EffectiveClientPort(subject.Topology), subject.Member.EffectivePeerPort(subject.Topology)];

    // The format of /proc/net/tcp: hex, as four-byte words in host byte order.
    private static string Address(EtcdMember member)
        => Convert.ToHexString([.. IPAddress.Parse(member.Address).GetAddressBytes().Chunk(4).SelectMany(Enumerable.Reverse)]);

    private static string Literal(EtcdMember member) => IpLiteral.IsIPv6(member.Address) ? $"[{member.Address}]" : member.Address;
}
