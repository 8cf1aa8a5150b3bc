using System.Text.RegularExpressions;
using EtcdHa.Errors;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>
/// Searches the source for the usual ways in which a decision reads a text that was written for people. It cannot find all.
/// </summary>
public sealed partial class TypedDecisionTests
{
    // The code that may search a message, and why.
    private static readonly Dictionary<string, string> Allowed = new()
    {
        ["EtcdHa.Core/Transport/Ssh/SshNet/SshErrors.cs: e.Message.Contains("] = "SSH.NET reports the cause only in its message",
        ["EtcdHa.Core/Transport/Ssh/SshNet/SshErrors.cs: cause.Message.IndexOf("] = "shortens SSH.NET's message",
        ["EtcdHa.Core/Transport/Ssh/SshNet/SshAlgorithms.cs: message.Contains("] = "SSH.NET reports the cause only in its message",
        ["EtcdHa.Core/Cluster/Checks/WritablePathCheck.cs: reason.Contains("] = "only mkdir's message has the cause; LC_ALL is C",
        ["EtcdHa.Core/Cluster/Etcd/EtcdHealthText.cs: row.Error.StartsWith("] = "copies etcdctl, which ends some errors with a space",
        ["EtcdHa.Core/Cluster/Checks/CheckResult.cs: error.Message.StartsWith("] = "avoids naming the host twice",
        ["EtcdHa.Core/Features/Install/InstallPreflight.cs: row.Finding.Contains("] = "avoids naming the path twice",
        ["EtcdHa.Core/Engine/Failure.cs: Error.Message.Contains("] = "avoids naming the member twice",
        ["EtcdHa/Completion/MadeByAttribute.cs: cause.Message.EndsWith("] = "adds no period to a question",
        ["EtcdHa/Errors/ErrorRecords.cs: exception.Message.Contains("] = "avoids naming the host twice",
    };

    private static readonly string Root = Path.Combine(BuiltModule.Root, "src");

    private static readonly (string File, string Text)[] Sources =
    [
        .. Directory.EnumerateFiles(Root, "*.cs", SearchOption.AllDirectories)
            .Select(file => (File: Path.GetRelativePath(Root, file).Replace('\\', '/'), Text: File.ReadAllText(file)))
            .Where(source => !source.File.Contains("/obj/", StringComparison.Ordinal)),
    ];

    [Fact]
    public void Only_the_listed_code_searches_a_variable_that_is_named_like_a_message() => Assert.Empty(
        Sources.SelectMany(source => TextRead().Matches(source.Text).Select(match => $"{source.File}: {match.Value}"))
            .Except(Allowed.Keys));

    [Fact]
    public void Every_error_whose_class_gives_no_category_has_one_in_the_table() => Assert.Equal(
        Sources.SelectMany(source => FileError().Matches(source.Text))
            .SelectMany(match => match.Groups["id"].Captures).Select(id => id.Value).Distinct()
            .Order(StringComparer.Ordinal),
        ErrorRecords.Categories.Keys.Select(id => id.ToString()).Order(StringComparer.Ordinal));

    // Matches a search in a message, or its comparison with a literal. An ErrorId is stable, so it may be compared as a whole.
    [GeneratedRegex(
        @"(?:\w+\.(?:Reason|Finding|Action|Message|RecommendedAction|ErrorId|FullyQualifiedErrorId|Error|Warning|Remedy)"
        + @"|\b(?:reason|finding|message|errorId))"
        + @"(?:\.(?:Contains|StartsWith|EndsWith|IndexOf|Split)\(|(?<![Ee]rrorId)\s(?:==|!=|is)\s[^;,)?\n]*?"")")]
    private static partial Regex TextRead();

    // Also matches a method that returns such an exception with a target-typed new(…).
    [GeneratedRegex(
        @"Etcd(?:Staging|Plan)Exception(?:\(|\s+\w+\([^)]*\)\s*=>\s*new\()[^"";{]*?EtcdError\.(?<id>\w+)(?:\s*:\s*EtcdError\.(?<id>\w+))?",
        RegexOptions.ExplicitCapture)]
    private static partial Regex FileError();
}
