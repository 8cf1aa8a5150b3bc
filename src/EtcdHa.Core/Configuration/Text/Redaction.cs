using System.Buffers;
using System.Text;

namespace EtcdHa.Core.Configuration.Text;

/// <summary>
/// Replaces the secrets in log messages, settings and configuration files. A secret is recognized by the name before it: a password, a
/// token, an environment variable, or the value in an etcd request. If its end is unclear, the rest of the line is replaced too.
/// </summary>
internal static partial class Redaction
{
    public const string Mark = "(redacted)";

    private static readonly string[] SecretWords =
    [
        "passw", "passphrase", "secret", "token", "credential", "signature", "apikey", "api-key", "api_key", "accesskey", "access-key",
        "access_key", "discovery-user", "certificateKey", "url-header",
    ];

    // The fields in which etcd's requests and Kubernetes' objects hold their content.
    private static readonly string[] ContentNames = ["value", "val", "data", "variable-value"];
    private static readonly string[] PublicEndings = ["initial-cluster-token", "initialClusterToken", "-file", "-path", "-dir", "-ttl"];

    // Sources: HTTP's Authorization header, and simple_token.go and store.go in etcd's auth package.
    private static readonly string[] Phrases = ["Bearer", "Basic", "deleting token", "token is"];

    private static readonly SearchValues<char> NameCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.");

    private static readonly SearchValues<char> VariableCharacters = SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_");
    private static readonly SearchValues<char> Letters = SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ");

    /// <summary>Returns the value of a flag, or of a field in a log line.</summary>
    public static string Value(string name, string value)
    {
        if (value.Length > 0 && (IsSecretName(name) || IsContentName(name)))
        {
            return Mark;
        }

        int loginEnd = IsProxyName(name) ? UserInformation(value, 0).End : 0;
        return loginEnd > 0 ? Mark + Line(value[loginEnd..]) : Line(value);
    }

    /// <summary>An extended regular expression for a secret name or the login in a URL. It must be matched regardless of case.</summary>
    public static string Pattern => string.Join('|', SecretWords) + "|:[^/ ]+@";

    /// <summary>Checks whether a value is a URL, or the address of a proxy, with a user name or a password.</summary>
    public static bool HasLogin(string name, string value)
    {
        int scheme = value.IndexOf("://", StringComparison.Ordinal);
        return scheme < 0 ? IsProxyName(name) && UserInformation(value, 0).End > 0 : UserInformation(value, scheme + "://".Length).End > 0;
    }

    /// <summary>Returns a flag or a variable in the form <c>name=value</c>.</summary>
    public static string Setting(EtcdNameValue setting) => $"{setting.Name}={Value(setting.Name, setting.Value)}";

    /// <summary>Returns the same string if the line has no secret.</summary>
    public static string Line(string line) => Line(line, keepsValues: false);

    // With keepsValues, variables and content fields count as secret only if their names say so.
    private static string Line(string line, bool keepsValues)
    {
        StringBuilder? result = null;
        int copied = 0;

        // The search continues inside a secret, because a quote in an etcd key can look like the start of a value.
        for (int i = 0; i < line.Length && copied < line.Length; i++)
        {
            if (line[i] is not (':' or '=' or ' ' or ','))
            {
                continue;
            }

            (int start, int end) = SecretAfter(line, i, keepsValues);
            if (end > start && end > copied)
            {
                result ??= new();
                if (start > copied)
                {
                    result.Append(line, copied, start - copied).Append(Mark);
                }

                copied = end;
            }
        }

        return result is null ? line : result.Append(line, copied, line.Length - copied).ToString();
    }

    /// <summary>Redacts a manifest or a systemd unit. The text is not parsed, because a broken file is of special interest.</summary>
    public static string File(string text)
    {
        List<string> lines = [];
        int secretIndent = int.MaxValue;
        bool isContinued = false;
        foreach (string line in text.ReplaceLineEndings("\n").Split('\n').Select(WithoutComment))
        {
            string content = line.TrimStart();
            int indent = line.Length - content.Length;
            bool isFlag = content.StartsWith("--", StringComparison.Ordinal);
            if (content.Length == 0)
            {
                continue;
            }

            if (indent > secretIndent || (isContinued && !isFlag))
            {
                lines.Add(line[..indent] + Mark);
                isContinued = line.EndsWith('\\');
                continue;
            }

            // The added word stands for a value on the next line.
            string redacted = Line(line + " 0");
            int secret = redacted.IndexOf(Mark, StringComparison.Ordinal);
            lines.Add(secret < 0 || secret >= line.Length ? line : redacted[..(secret + Mark.Length)]);
            secretIndent = secret < 0 ? int.MaxValue : indent;
            isContinued = secret >= 0 && (line.EndsWith('\\') || (secret > line.Length && !line.EndsWith(':')));
        }

        return string.Concat(lines.Select(line => line + "\n"));
    }

    /// <summary>Whether a flag, a variable or a field with this name holds a secret.</summary>
    public static bool IsSecretName(ReadOnlySpan<char> name)
    {
        foreach (string word in SecretWords)
        {
            if (name.Contains(word, StringComparison.OrdinalIgnoreCase))
            {
                return !EndsWithAny(name.ToString().Replace('_', '-'), PublicEndings, StringComparison.OrdinalIgnoreCase);
            }
        }

        return false;
    }

    // A comment can hold anything. systemctl cat names each file in a comment.
    private static string WithoutComment(string line)
    {
        if (line.StartsWith("# /", StringComparison.Ordinal) && !line.AsSpan(2).ContainsAny(' ', '='))
        {
            return line;
        }

        int comment = line.TrimStart() is ['#' or ';', ..] ? 0 : line.Replace('\t', ' ').IndexOf(" #", StringComparison.Ordinal);
        bool isContinued = comment > 0 && line.EndsWith('\\');
        return comment < 0 ? line.TrimEnd() : line[..comment].TrimEnd() + (isContinued ? " \\" : "");
    }

    // Returns an empty range if no secret follows the separator.
    private static (int Start, int End) SecretAfter(string line, int separator, bool keepsValues)
    {
        ReadOnlySpan<char> before = line.AsSpan(0, separator);
        if (line.AsSpan(separator).StartsWith("://"))
        {
            return UserInformation(line, separator + "://".Length);
        }

        if (before.EndsWith("PRIVATE") && line.AsSpan(separator).StartsWith(" KEY-----"))
        {
            return (separator + " KEY-----".Length, line.Length);
        }

        ReadOnlySpan<char> named = (line[separator] == '=' ? before.TrimEnd(' ') : before).TrimEnd("\"'\\");
        int nameStart = named.LastIndexOfAnyExcept(NameCharacters) + 1;
        ReadOnlySpan<char> name = named[nameStart..];
        if (name.IsEmpty)
        {
            return default;
        }

        int start = line.Length - line.AsSpan(separator + 1).TrimStart(' ').Length;
        if (line[separator] == '=' && IsProxyName(name) && UserInformation(line, start) is var login && login.End > login.Start)
        {
            return login;
        }

        if (name[0] == '-')
        {
            bool hasValue = line[separator] == '=' || !line.AsSpan(start).TrimStart("\"'\\").StartsWith("--");

            // etcdctl and curl take user:password. journalctl takes a unit after -u.
            bool isLogin = name is "--user" || (name is "-u" && line.AsSpan(start..Until(line, start, " ").End).Contains(':'));
            bool isSecret = IsSecretName(name) || isLogin;
            return hasValue && isSecret ? Quoted(line, start) ?? Until(line, start, " --", "\",\"") : default;
        }

        return line[separator] switch
        {
            ' ' => EndsWithAny(before, Phrases, StringComparison.Ordinal) ? Word(line, start) : default,
            '=' or ':' when keepsValues && IsContentName(name) => default,
            '=' when !keepsValues && (IsVariable(name) || name is "Environment") => (start, line.Length),
            '=' or ':' => Field(line, name, named[..nameStart], start),
            _ => default,
        };
    }

    private static (int Start, int End) Field(string line, ReadOnlySpan<char> name, ReadOnlySpan<char> before, int start)
    {
        if (before is [.., '?' or '&'])
        {
            return IsSecretName(name) || name is "sig" or "key" ? Until(line, start, "&", " ", "\"") : default;
        }

        bool isFileName = before is [.., '/'] && !EndsWithAnnotationPrefix(before[..^1]);

        // Kubernetes names Go types in errors, as in "failed to list *v1.Secret: ...".
        bool isTypeName = before is [.., ' ', '*'] && name.EndsWith(".Secret") && line[start - 1] == ' ';
        bool isSecret = IsSecretName(name);
        if (isFileName || isTypeName || !(isSecret || IsContentName(name)))
        {
            return default;
        }

        // Go prints the variables of a container without quotes.
        if (name is "Value" && line[start - 1] == ':')
        {
            return Until(line, start, ",ValueFrom:");
        }

        // Errors such as "Invalid value: ..." and "failed to fetch token: unexpected status" must stay readable.
        bool isInSentence = before is [.., var letter, ' '] && char.IsAsciiLetter(letter) && line[start - 1] == ' ';
        if (isInSentence && !name.Contains("passw", StringComparison.OrdinalIgnoreCase))
        {
            return isSecret ? Quoted(line, start) ?? Word(line, start) : default;
        }

        return Quoted(line, start) ?? (start, line.Length);
    }

    // The name of an annotation starts with a domain, as in example.com/token.
    private static bool EndsWithAnnotationPrefix(ReadOnlySpan<char> text)
    {
        int start = text.LastIndexOfAnyExcept(NameCharacters) + 1;
        return text[..start] is not [.., '/'] && text[start..].Trim('.').Contains('.');
    }

    // Each level of quoting doubles the backslashes and adds one before a quote, so their number identifies the closing quote.
    private static (int Start, int End)? Quoted(string line, int start)
    {
        int escapes = line.AsSpan(start).IndexOfAnyExcept('\\');
        if (escapes < 0 || line[start + escapes] != '"')
        {
            return null;
        }

        int first = start + escapes + 1;
        int backslashes = 0;
        for (int i = first; i < line.Length; i++)
        {
            if (line[i] == '"' && backslashes % ((2 * escapes) + 2) == escapes)
            {
                return (first, i - escapes);
            }

            backslashes = line[i] == '\\' ? backslashes + 1 : 0;
        }

        return (first, line.Length);
    }

    // A short word of letters continues the sentence. A token is longer, or has digits or punctuation.
    private static (int Start, int End) Word(string line, int start)
    {
        (_, int end) = Until(line, start, " ");
        ReadOnlySpan<char> word = line.AsSpan(start..end).TrimEnd(":,.");
        bool isProse = word.Length <= 12 && !word.ContainsAnyExcept(Letters) && (word.IsEmpty || !word[1..].ContainsAnyInRange('A', 'Z'));
        return isProse ? default : (start, end);
    }

    // The password may contain a slash or an @, so the last @ ends it. An image reference has an @ before its digest.
    private static (int Start, int End) UserInformation(string line, int start)
    {
        ReadOnlySpan<char> url = line.AsSpan(start..Until(line, start, "://", " ", "\"").End);
        int at = url.LastIndexOf('@');
        return at < 0 || url[at..].StartsWith("@sha256:") ? default : (start, start + at);
    }

    private static (int Start, int End) Until(string line, int start, params ReadOnlySpan<string> endings)
    {
        int end = line.Length;
        foreach (string ending in endings)
        {
            int found = line.AsSpan(start..end).IndexOf(ending);
            end = found < 0 ? end : start + found;
        }

        return (start, end);
    }

    // Shorter names are the parts of a certificate's subject, such as CN.
    private static bool IsVariable(ReadOnlySpan<char> name)
        => name.Length > 2 && char.IsAsciiLetter(name[0]) && !name.ContainsAnyExcept(VariableCharacters);

    // The address of a proxy can have a login but no scheme.
    private static bool IsProxyName(ReadOnlySpan<char> name) => name.EndsWith("proxy", StringComparison.OrdinalIgnoreCase);

    private static bool IsContentName(ReadOnlySpan<char> name)
    {
        foreach (string content in ContentNames)
        {
            if (name.Equals(content, StringComparison.OrdinalIgnoreCase))
            {
                return true;
            }
        }

        return false;
    }

    private static bool EndsWithAny(ReadOnlySpan<char> text, string[] endings, StringComparison comparison)
    {
        foreach (string ending in endings)
        {
            if (text.EndsWith(ending, comparison))
            {
                return true;
            }
        }

        return false;
    }
}
