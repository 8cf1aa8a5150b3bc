using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Completion;

/// <summary>Completes the flag names of the newest etcd version, each followed by <c>=</c>.</summary>
public sealed class EtcdFlagCompleter : ValueCompleter
{
    private protected override string Typed(string word) => word.TrimStart('-');

    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
        => EtcdFlags.Current.Select(flag => (flag.Name + "=", $"--{flag.Name}, since etcd {flag.Since}"));
}
