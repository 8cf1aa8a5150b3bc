using Xunit.v3;

namespace EtcdHa.Testing;

/// <summary>Keeps a test out of <c>build.ps1 -Task Unit</c>, because it needs root, a Linux program or a server process, or takes seconds.
/// <c>-Task Test</c> runs it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class IntegrationAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("tier", "integration")];
}

/// <summary>Marks a long test. <c>build.ps1 -Task Soak</c> runs all of them, and <c>-Task Test</c> runs the share that the commit hash selects.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SoakAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("tier", "soak")];
}
