using System.Reflection;
using System.Runtime.CompilerServices;
using Xunit.v3;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Runs a test with the module's own stability period of 5 s. In all other lab tests, the cluster must be healthy for only 1 s
/// before and after a member restarts (<c>OperationSettings.HealthyPeriod</c>).</summary>
[AttributeUsage(AttributeTargets.Class | AttributeTargets.Method)]
internal sealed class RealStabilityPeriodAttribute : BeforeAfterTestAttribute
{
    private const string Setting = "EtcdHa.Tests.HealthyPeriod";

    /// <summary>A script that gives another PowerShell process the period of the running test.</summary>
    public static string Script
        => AppContext.GetData(Setting) is TimeSpan period ? $"[AppContext]::SetData('{Setting}', [timespan] '{period}')" : "";

    public override void Before(MethodInfo methodUnderTest, IXunitTest test) => AppContext.SetData(Setting, null);

    public override void After(MethodInfo methodUnderTest, IXunitTest test) => Shorten();

    // The runbooks show durations, so they are recorded with the real period.
    [ModuleInitializer]
    internal static void Shorten() => AppContext.SetData(Setting, Approval.IsUpdating ? null : TimeSpan.FromSeconds(1));
}
