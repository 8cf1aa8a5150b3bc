using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Completion;

/// <summary>Provides tab completion for the host names that are defined in <c>~/.ssh/config</c>.</summary>
public class SshHostCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
    {
        string file = Path.Combine(SshEnvironment.Current().HomeDirectory, ".ssh", "config");
        if (!File.Exists(file))
        {
            return [];
        }

        return File.ReadLines(file)
            .Select(line => line.Split((char[])[' ', '\t', '=', '"'], StringSplitOptions.RemoveEmptyEntries))
            .Where(words => words is [var keyword, ..] && keyword.Equals("Host", StringComparison.OrdinalIgnoreCase))
            .SelectMany(words => words.Skip(1))
            .Where(name => name.IndexOfAny(['*', '?', '!', '#']) < 0)
            .Select(name => (name, "Host in ~/.ssh/config"));
    }
}
