using System.Text.RegularExpressions;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Lint;

/// <summary>
/// A test that measures time fails on a busy machine. Use a fake clock or <see cref="HangGuard"/>, or measure in the benchmark.
/// </summary>
public sealed partial class ElapsedTimeTests
{
    [Theory]
    [InlineData("tests/EtcdHa.Core.Tests")]
    [InlineData("tests/EtcdHa.Tests")]
    [InlineData("tests/Lab/EtcdHa.Lab.Tests")]
    public void No_test_source_contains_a_known_way_to_measure_time(string project) => Assert.Empty(
        from file in Directory.EnumerateFiles(Path.Combine(BuiltModule.Root, project), "*.cs", SearchOption.AllDirectories)
        where Path.GetFileName(file) != nameof(ElapsedTimeTests) + ".cs"

        // The lab's helpers use a clock for timeouts and log lines.
        where Path.GetFileName(Path.GetDirectoryName(file)) != "Lab"
        from line in File.ReadLines(file).Index()
        where Measurement().IsMatch(line.Item)
        select $"{Path.GetFileName(file)}:{line.Index + 1}: {line.Item.Trim()}");

    [Theory]
    [InlineData("var watch = Stopwatch.StartNew();")]
    [InlineData("TimeSpan took = TimeProvider.System.GetElapsedTime(start);")]
    [InlineData("long start = Environment.TickCount64;")]
    [InlineData("Assert.True(DateTime.UtcNow - start < limit);")]
    [InlineData("Assert.InRange(row.Took, TimeSpan.Zero, limit);")]
    [InlineData("Assert.True(row.Took < limit);")]
    [InlineData("Run(\"Measure-Command { Get-EtcdMemberIdentity }\");")]
    public void A_measurement_is_recognized(string line) => Assert.Matches(Measurement(), line);

    [GeneratedRegex(
        @"Stopwatch|GetElapsedTime|TickCount|Measure-Command|DateTime(?:Offset)?\.(?:Utc)?Now - [a-z_]"
        + @"|InRange\([^,]*\.Took\b|\.Took(?:\.Total\w+)? [<>]")]
    private static partial Regex Measurement();
}
