namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>A broken rule. tests/Soak.md lists the rules.</summary>
internal sealed class ViolationException(string rule, string message) : Exception($"rule {rule}: {message}")
{
    public string Rule => rule;

    public static void ThrowIf(bool isViolated, string rule, string message)
    {
        if (isViolated)
        {
            throw new ViolationException(rule, message);
        }
    }
}
