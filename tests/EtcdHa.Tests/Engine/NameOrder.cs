using EtcdHa.Tests.Engine;
using Xunit.Sdk;
using Xunit.v3;

[assembly: TestCollectionOrderer<NameOrder>]
[assembly: TestClassOrderer<NameOrder>]
[assembly: TestMethodOrderer<NameOrder>]
[assembly: TestCaseOrderer<NameOrder>]

namespace EtcdHa.Tests.Engine;

/// <summary>
/// Runs tests in the order of their names. xUnit's default order depends on the path of the checkout, so a test that affects the next one
/// would fail only on some machines.
/// </summary>
public sealed class NameOrder : ITestCollectionOrderer, ITestClassOrderer, ITestMethodOrderer, ITestCaseOrderer
{
    public IReadOnlyCollection<T> OrderTestCollections<T>(IReadOnlyCollection<T> testCollections)
        where T : ITestCollection => Order(testCollections, c => c.TestCollectionDisplayName);

    public IReadOnlyCollection<T?> OrderTestClasses<T>(IReadOnlyCollection<T?> testClasses)
        where T : notnull, ITestClass => Order(testClasses, c => c?.TestClassName);

    public IReadOnlyCollection<T?> OrderTestMethods<T>(IReadOnlyCollection<T?> testMethods)
        where T : notnull, ITestMethod => Order(testMethods, m => m?.MethodName);

    public IReadOnlyCollection<T> OrderTestCases<T>(IReadOnlyCollection<T> testCases)
        where T : notnull, ITestCase => Order(testCases, c => c.TestCaseDisplayName);

    private static T[] Order<T>(IEnumerable<T> all, Func<T, string?> name) => [.. all.OrderBy(name, StringComparer.Ordinal)];
}
