using System.Collections;
using System.Globalization;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Xunit.v3;

namespace EtcdHa.Testing;

/// <summary>Keeps the module's English out of the tests. Approved texts are in <c>tests/&lt;project&gt;/Approved/&lt;class&gt;.txt</c>.
/// After an intended change, run <c>build.ps1 -Task Approve</c> and review the diff.</summary>
internal static partial class Wording
{
    /// <summary>Matches a timestamp. Pass it to <c>Approve</c> when the text contains a time from the real clock.</summary>
    public const string Time = @"\d{4}-\d\d-\d\d[ T]\d\d:\d\d(:\d\d)?";

    private const string Indent = "    ";

    private static readonly string Folder = Path.Combine(
        typeof(Wording).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "RepositoryRoot").Value!,
        "tests",
        typeof(Wording).Assembly.GetName().Name!,
        "Approved");

    private static readonly Regex TemporaryPath = new(Regex.Escape(Path.GetTempPath()) + @"etcdha-[\w.-]*\w(?<rest>[\w.\\/-]*)");
    private static readonly Lock Gate = new();
    private static readonly Dictionary<string, SortedDictionary<string, string>> Files = [];
    private static readonly ConditionalWeakTable<IXunitTest, StrongBox<int>> Calls = [];

    /// <summary>Asserts that a message contains each of the values: names, paths, numbers, flags or cmdlet names.</summary>
    public static void Mentions(object? text, params string[] values)
        => Assert.All(values, value => Assert.Contains(value, text?.ToString(), StringComparison.Ordinal));

    /// <summary>Compares a list of texts with one approved entry. The order and the number of texts count.</summary>
    public static void Approve(IEnumerable<string?> texts, params string[] varying)
        => Approve(string.Join('\n', texts.Select(text => "- " + (text ?? "<null>"))), varying);

    /// <summary>Compares a text with the entry for the current test method, theory arguments and call number. Temporary folders, ephemeral
    /// ports, SSH fingerprints, GUIDs and matches of the regular expressions in <paramref name="varying"/> are replaced by placeholders
    /// first.</summary>
    public static void Approve(string? text, params string[] varying)
    {
        var test = (IXunitTest)TestContext.Current.Test!;
        Type type = test.TestCase.TestClass.Class;
        string path = Path.Combine(Folder, type.Name + ".txt");
        string name = test.TestMethod.MethodName
            + (test.TestMethodArguments.Length == 0 ? "" : $"({string.Join(", ", test.TestMethodArguments.Select(Format))})");
        string actual = Scrub(text ?? "<null>", varying);
        lock (Gate)
        {
            int call = ++Calls.GetOrCreateValue(test).Value;
            string key = call == 1 ? name : $"{name} #{call:00}";
            SortedDictionary<string, string> entries = EntriesOf(path);
            if (Approval.IsUpdating)
            {
                // Drop the entries of deleted methods, and of calls that this test may no longer make.
                HashSet<string> methods = [.. type.GetMethods().Select(method => method.Name)];
                foreach (string old in entries.Keys.ToList())
                {
                    bool isOfDeletedMethod = !methods.Contains(old.Split('(', ' ')[0]);
                    bool isOfLaterCall = call == 1 && old.StartsWith(name + " #", StringComparison.Ordinal);
                    if (isOfDeletedMethod || isOfLaterCall)
                    {
                        entries.Remove(old);
                    }
                }

                entries[key] = actual;
                Write(path, entries);
            }

            string approved = entries.GetValueOrDefault(key, Indent + "<no entry>\n");
            if (approved != actual)
            {
                Assert.Fail($"The text differs from '{key}' in {path}.\nApproved:\n{approved}Actual:\n{actual}{Approval.Advice}");
            }
        }
    }

    /// <summary>Fails if a theory of the current class has an entry for other arguments. An approval deletes such entries.</summary>
    /// <param name="method">A theory with one parameter.</param>
    /// <param name="arguments">All its arguments.</param>
    public static void RequireNoOtherEntries(string method, IEnumerable<object> arguments)
    {
        string path = Path.Combine(Folder, ((IXunitTest)TestContext.Current.Test!).TestCase.TestClass.Class.Name + ".txt");
        IEnumerable<string> used = arguments.Select(argument => $"{method}({Format(argument)})");
        lock (Gate)
        {
            SortedDictionary<string, string> entries = EntriesOf(path);
            string[] unused = [.. entries.Keys.Where(key => key.StartsWith(method + "(", StringComparison.Ordinal)).Except(used)];
            if (!Approval.IsUpdating)
            {
                Assert.True(unused.Length == 0, $"No test uses these entries in {path}:\n{string.Join('\n', unused)}\n{Approval.Advice}");
                return;
            }

            foreach (string key in unused)
            {
                entries.Remove(key);
            }

            Write(path, entries);
        }
    }

    private static SortedDictionary<string, string> EntriesOf(string path)
    {
        if (!Files.TryGetValue(path, out SortedDictionary<string, string>? entries))
        {
            entries = Read(path);
            Files[path] = entries;
        }

        return entries;
    }

    private static void Write(string path, SortedDictionary<string, string> entries)
    {
        Directory.CreateDirectory(Folder);
        File.WriteAllText(path, string.Join('\n', entries.Select(entry => $"{entry.Key}\n{entry.Value}")));
    }

    private static SortedDictionary<string, string> Read(string path)
    {
        SortedDictionary<string, string> entries = new(StringComparer.Ordinal);
        string key = "";
        foreach (string line in File.Exists(path) ? File.ReadAllLines(path) : [])
        {
            if (line.StartsWith(Indent, StringComparison.Ordinal))
            {
                entries[key] += line + "\n";
            }
            else if (line.Length > 0)
            {
                key = line;
                entries.Add(key, "");
            }
        }

        return entries;
    }

    private static string Scrub(string text, string[] varying)
    {
        text = varying.Aggregate(text, (result, pattern) => Regex.Replace(result, pattern, "<varies>"));
        text = TemporaryPath.Replace(text, match => "<temp>" + match.Groups["rest"].Value.Replace('\\', '/'));
        text = Fingerprint().Replace(EphemeralPort().Replace(text, "<port>"), "<fingerprint>");
        text = RandomId().Replace(text, "<id>");

        // Editors remove white space at the end of a line, so a marker protects it.
        return string.Concat(text.Split(["\r\n", "\n"], StringSplitOptions.None)
            .Select(line => Indent + line + (line.Length == 0 || char.IsWhiteSpace(line[^1]) ? "<end>\n" : "\n")));
    }

    private static string Format(object? argument) => argument switch
    {
        null => "null",
        string text => $"\"{Regex.Replace(text, @"[\p{Cc}\\]", match => Regex.Escape(match.Value))}\"",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object?>().Select(Format))}]",
        _ => Convert.ToString(argument, CultureInfo.InvariantCulture)!,
    };

    [GeneratedRegex(@"(?<=(127(\.\d+){3}|localhost)\]?:)\d{5}\b")]
    private static partial Regex EphemeralPort();

    [GeneratedRegex("SHA256:[A-Za-z0-9+/]{43}")]
    private static partial Regex Fingerprint();

    [GeneratedRegex("(?<![0-9a-f])[0-9a-f]{32}(?![0-9a-f])")]
    private static partial Regex RandomId();
}
