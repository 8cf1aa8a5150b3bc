using System.Reflection;
using System.Reflection.Emit;
using EtcdHa.Core.Engine;

namespace EtcdHa.Core.Tests.Engine;

/// <summary>Finds the classes that run phases, in the compiled core.</summary>
public sealed class PhaseLoopTests
{
    private const BindingFlags Declared =
        BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    [Fact]
    public void Only_the_runner_reads_the_action_of_a_phase()
    {
        MethodInfo getter = typeof(Phase).GetProperty(nameof(Phase.Apply))!.GetMethod!;
        byte[] call = [(byte)OpCodes.Callvirt.Value, .. BitConverter.GetBytes(getter.MetadataToken)];

        IEnumerable<string> readers =
            from type in typeof(Phase).Assembly.GetTypes()
            from method in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared))
            where method.GetMethodBody()?.GetILAsByteArray() is { } code && code.AsSpan().IndexOf(call) >= 0
            select Outermost(type).Name;

        Assert.Equal(["Runner"], readers.Distinct().Order(StringComparer.Ordinal));
    }

    // The compiler puts lambdas and async methods into nested types.
    private static Type Outermost(Type type) => type.DeclaringType is { } outer ? Outermost(outer) : type;
}
