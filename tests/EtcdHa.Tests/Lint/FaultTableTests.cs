using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>tests/Faults.md lists the right tests and tiers for each fault.</summary>
public sealed partial class FaultTableTests
{
    // Faults 33 and later happen to a running cluster.
    private static readonly int[] Faults = [.. Enumerable.Range(1, 81)];

    private static readonly string[] Tiers = ["Unit", "CI", "Soak"];

    private static readonly string TablePath = Path.Combine(BuiltModule.Root, "tests", "Faults.md");

    private static readonly Dictionary<int, string[]> Table = File.ReadLines(TablePath)
        .Select(line => Row().Match(line)).Where(row => row.Success)
        .ToDictionary(row => int.Parse(row.Groups["number"].Value, provider: null), NamesIn);

    // The tiers of each test method. Several classes can have a method of the same name.
    private static readonly ILookup<string, string> Tests = Directory
        .EnumerateFiles(Path.Combine(BuiltModule.Root, "tests"), "*Tests.cs", SearchOption.AllDirectories)
        .SelectMany(file => TestsIn(
            File.ReadAllText(file), file.StartsWith(Path.Combine(BuiltModule.Root, "tests", "Lab"), StringComparison.Ordinal)))
        .ToLookup(test => test.Name, test => test.Tier);

    [Fact]
    public void Every_fault_has_a_row_and_a_test()
    {
        Assert.Equal(Faults, Table.Keys);
        Assert.All(Table, row => Assert.Contains(row.Value, name => FaultsOf(name).Contains(row.Key)));
    }

    [Fact]
    public void Every_test_named_in_the_table_exists()
        => Assert.DoesNotContain(Table.Values.SelectMany(names => names), name => !Tests.Contains(name));

    [Fact]
    public void Every_test_of_a_fault_is_in_its_row()
        => Assert.All(Tests, test => Assert.All(FaultsOf(test.Key), fault => Assert.Contains(test.Key, Table[fault])));

    [Fact]
    public void Every_row_lists_the_tiers_of_its_tests()
    {
        string[] expected = [.. File.ReadLines(TablePath).Select(line => Row().Replace(line, WithTiers))];
        if (Approval.IsUpdating)
        {
            File.WriteAllText(TablePath, string.Join('\n', expected) + '\n');
        }

        string[] wrong = [.. expected.Except(File.ReadLines(TablePath)).Select(line => Row().Match(line).Groups["number"].Value)];
        Assert.True(
            wrong.Length == 0,
            $"The tier of fault {string.Join(", ", wrong)} is out of date. {Approval.Advice}");

        static string WithTiers(Match row)
            => row.Value[..row.Groups["tiers"].Index]
                + $"{string.Join(", ", Tiers.Intersect(NamesIn(row).SelectMany(name => Tests[name])))} |";
    }

    [Theory]
    [InlineData("", "[Fact]", false, "Unit")]
    [InlineData("", "[Fact]", true, "Soak")]
    [InlineData("", "[Fact, Integration]", false, "CI")]
    [InlineData("[Integration]", "[Fact]", false, "CI")]
    [InlineData("[Integration]", "[Soak]\n    [Theory]\n    [InlineData(\n        1)]", false, "Soak")]
    [InlineData("", "[Fact, Integration]", true, "CI")]
    public void The_tier_comes_from_the_attributes_of_the_method_and_its_class(string onClass, string onMethod, bool isLab, string tier)
    {
        string source =
            $"{onClass}\npublic sealed class A\n{{\n    [Soak]\n    public void B() {{ }}\n\n    {onMethod}\n    public void C() {{ }}\n}}";

        Assert.Equal([("B", "Soak"), ("C", tier)], TestsIn(source, isLab));
    }

    // The attributes of a declaration are between the previous declaration and itself.
    private static IEnumerable<(string Name, string Tier)> TestsIn(string source, bool isLab)
    {
        (int start, string ofClass) = (0, "");
        foreach (Match declaration in Declaration().Matches(source))
        {
            string marks = string.Concat(TierAttribute().Matches(source[start..declaration.Index]).Select(mark => mark.Groups[1].Value));
            start = declaration.Index + declaration.Length;
            if (!declaration.Groups["method"].Success)
            {
                ofClass = marks;
                continue;
            }

            marks += ofClass;
            string unmarked = isLab ? "Soak" : "Unit";
            string marked = marks.Contains("Soak", StringComparison.Ordinal) ? "Soak" : "CI";
            string tier = marks.Length == 0 ? unmarked : marked;
            yield return (declaration.Groups["method"].Value, tier);
        }
    }

    private static string[] NamesIn(Match row) => [.. Named().Matches(row.Groups["tests"].Value).Select(name => name.Groups[1].Value)];

    private static IEnumerable<int> FaultsOf(string test)
        => FaultTest().Match(test).Groups[1].Captures.Select(number => int.Parse(number.Value, provider: null));

    [GeneratedRegex(@"^\| (?<number>\d+) \|.*\| (?<tests>[^|]+) \| (?<tiers>[^|]+) \|$")]
    private static partial Regex Row();

    [GeneratedRegex(@"`(\w+)`")]
    private static partial Regex Named();

    [GeneratedRegex(@"^public [a-z ]*class |\bpublic (?:async )?(?:void|Task) (?<method>\w+)\(", RegexOptions.Multiline)]
    private static partial Regex Declaration();

    [GeneratedRegex(@"^ *\[(?:[^\]\n]*[, ])?(Integration|Soak)[\],]", RegexOptions.Multiline)]
    private static partial Regex TierAttribute();

    [GeneratedRegex(@"^Faults?(?:(\d\d)_)+")]
    private static partial Regex FaultTest();
}
