using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>A member's host to check, with either an open connection or the connection error.</summary>
/// <param name="Session">The open connection, which the caller disposes; null if the connection failed.</param>
internal sealed record PreflightHost(
    EtcdMember Member, string HostName, ExpectedFiles Expected, HostSession? Session, EtcdHaException? Failure)
{
    /// <summary>
    /// The facts that were already read from this host while the installation plan was created; null if the host has not been inspected
    /// yet.
    /// </summary>
    public HostAnswer? Known { get; init; }

    /// <summary>Connects to a member's host. A connection error is returned in the result instead of being thrown.</summary>
    /// <param name="nameOf">Returns the name of the member's SSH target. If this function throws, the error is also returned in the
    /// result.</param>
    public static async Task<PreflightHost> OpenAsync(
        EtcdMember member, ExpectedFiles expected, Func<EtcdMember, string> nameOf, Func<EtcdMember, Task<HostSession>> open)
    {
        string name = member.SshTarget?.ToString() ?? member.Address;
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
