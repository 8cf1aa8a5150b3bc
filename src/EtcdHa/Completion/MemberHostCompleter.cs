using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>Completes the members' hosts, followed by the hosts in the user's SSH configuration.</summary>
public sealed class MemberHostCompleter : SshHostCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => MemberCompleter.Members(bound, command)
            .Select(member => (member.Ssh?.Host ?? member.Address, $"Host of {member}"))
            .Concat(base.Values(bound, command));
}
