using Xunit.v3;

namespace EtcdHa.Testing;

/// <summary>Marks a long test of the core. Only <c>build.ps1 -Task Soak</c> runs it.</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
public sealed class SoakAttribute : Attribute, ITraitAttribute
{
    public IReadOnlyCollection<KeyValuePair<string, string>> GetTraits() => [new("tier", "soak")];
}
