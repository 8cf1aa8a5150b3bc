using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>A member's host to check, with either an open connection or the connection error.</summary>
/// <param name="Session">The open connection, which the caller disposes; null if the connection failed.</param>
internal sealed record PreflightHost(
    EtcdMember Member, string HostName, ExpectedFiles Expected, HostSession? Session, EtcdHaException? Failure)
{
    /// <summary>What the planner has already read from this host; null if it has not inspected the host.</summary>
    public HostAnswer? Known { get; init; }

    /// <summary>The route to test; null for none.</summary>
    public EtcdRoute? Route { get; init; }

    /// <summary>An error of <paramref name="nameOf"/> or of the connection is returned in the result instead of being thrown.</summary>
    public static async Task<PreflightHost> OpenAsync(
        EtcdMember member, ExpectedFiles expected, Func<EtcdMember, string> nameOf, Func<EtcdMember, Task<HostSession>> open)
    {
        string name = member.Ssh?.ToString() ?? member.Address;
        try
        {
            name = nameOf(member);
            return new(member, name, expected, await open(member), null);
        }
        catch (EtcdHaException e)
        {
            return new(member, name, expected, null, e);
        }
    }
}
