using Xunit.v3;

namespace EtcdHa.Testing;

/// <summary>Marks a test that <c>build.ps1 -Task CI</c> runs. In the lab project, a test without a mark is in Soak. In the other projects,
/// it is a unit test, so mark a test that needs root, a Linux program or a server process, works only on Unix, or takes seconds.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class IntegrationAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("tier", "integration")];
}

/// <summary>Marks a lab test that <c>build.ps1 -Task Test</c> runs.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class SmokeAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("tier", "smoke")];
}

internal static class Tier
{
    private static bool IsSoak => TestContext.Current.Test?.Traits.GetValueOrDefault("tier")?.Contains("soak") == true;

    /// <summary>The number of cases for a property test: all of them in a Soak test, otherwise a tenth.</summary>
    public static int Cases(int all) => IsSoak ? all : all / 10;

    /// <summary>All cases in a Soak test, otherwise the first of every <paramref name="step"/> cases.</summary>
    public static IEnumerable<T> Sample<T>(IEnumerable<T> all, int step) => IsSoak ? all : all.Where((_, i) => i % step == 0);

    /// <summary>Fails a Unit test. Call it from every helper that needs root, a Linux program or a server process.</summary>
    public static void RequireIntegration()
    {
        // A class fixture starts before the first test, so only its class is known.
        IReadOnlyDictionary<string, IReadOnlyCollection<string>>? traits =
            TestContext.Current.Test?.Traits ?? TestContext.Current.TestClass?.Traits;
        bool isLabTest = typeof(Tier).Assembly.GetName().Name == "EtcdHa.Lab.Tests";
        if (!isLabTest && traits?.ContainsKey("tier") == false)
        {
            throw new InvalidOperationException(
                "This test starts a process, which a Unit test must not do. Mark it or its class [Integration].");
        }
    }
}
