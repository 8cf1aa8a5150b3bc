namespace EtcdHa.Testing;

/// <summary>
/// The switch for all tests that compare with committed files: approved texts, golden files and the output in the runbooks.
/// </summary>
internal static class Approval
{
    public const string Advice = "If the change is intended, run build.ps1 -Task Approve and review the diff.";

    /// <summary>Whether the tests write these files instead of comparing with them.</summary>
    public static bool IsUpdating => Environment.GetEnvironmentVariable("ETCDHA_APPROVE") == "1";
}
