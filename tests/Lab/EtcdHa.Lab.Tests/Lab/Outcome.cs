using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>The members for which a cmdlet wrote a result, and its errors.</summary>
internal sealed record Outcome(IReadOnlyList<string> Members, IReadOnlyList<ErrorRecord> Errors)
{
    public ErrorRecord Error => Assert.Single(Errors);

    public static Outcome Of(ScriptResult result)
    {
        Assert.Null(result.Terminating);
        string[] members = [.. result.Output.Select(o => MemberName(o.BaseObject)).Distinct().Order()];
        return new Outcome(members, result.Errors);
    }

    /// <summary>Requires exactly one error, which has the ID, names the member and recommends an action.</summary>
    public void RequireOneError(string id, string member)
    {
        ErrorRecord error = Error;
        Assert.True(error.FullyQualifiedErrorId.StartsWith(id + ",", StringComparison.Ordinal), $"{error.FullyQualifiedErrorId}: {error}");
        Assert.Contains(member, error.ToString(), StringComparison.Ordinal);
        Assert.False(string.IsNullOrWhiteSpace(error.ErrorDetails.RecommendedAction));
    }

    private static string MemberName(object output) => output switch
    {
        EtcdMemberResult row => row.Member.Name,
        EtcdEndpointHealth health => health.Member!.Name,
        _ => output.ToString()!,
    };
}
