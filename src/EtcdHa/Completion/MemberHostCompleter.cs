using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>Completes a host that may be a member's, as a control plane or a jump host is not: the topology's come first.</summary>
public sealed class MemberHostCompleter : SshHostCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => MemberCompleter.Members(bound, command)
            .Select(member => (member.SshTarget?.HostName ?? member.Address, $"Host of {member}"))
            .Concat(base.Values(bound, command));
}
