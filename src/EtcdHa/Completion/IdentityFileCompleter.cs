using System.Collections;
using System.Management.Automation.Language;
using EtcdHa.Core.Transport.Ssh.Config;

namespace EtcdHa.Completion;

/// <summary>Provides tab completion for SSH private key files. Suggests each file in <c>~/.ssh</c> that has a matching .pub file.</summary>
public sealed class IdentityFileCompleter : ValueCompleter
{
    private protected override IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command)
    {
        string folder = Path.Combine(SshEnvironment.Current().HomeDirectory, ".ssh");
        if (!Directory.Exists(folder))
        {
            return [];
        }

        return Directory.EnumerateFiles(folder, "*.pub")
            .Select(file => file[..^".pub".Length])
            .Where(File.Exists)
            .Order(StringComparer.Ordinal)
            .Select(file => ("~/.ssh/" + Path.GetFileName(file), file));
    }
}
