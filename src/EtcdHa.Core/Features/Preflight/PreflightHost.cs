using EtcdHa.Core.Documents.Steps;
using EtcdHa.Core.Host;

namespace EtcdHa.Core.Features.Preflight;

/// <summary>A member's host to look at: connected to, or the reason why it could not be.</summary>
/// <param name="Session">The open connection; the caller disposes it. Null: there is none.</param>
internal sealed record PreflightHost(
    EtcdMember Member, string HostName, ExpectedFiles Expected, HostSession? Session, EtcdHaException? Failure)
{
    /// <summary>What a plan's look has told already; null: nothing.</summary>
    public HostAnswer? Known { get; init; }

    /// <summary>Connects to a member's host; a host that cannot be reached is a result, not an exception.</summary>
    /// <param name="nameOf">Tells the SSH target; may fail as <paramref name="open"/> may.</param>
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
