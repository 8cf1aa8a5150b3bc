using ArchUnitNET.Domain;
using ArchUnitNET.Domain.Extensions;
using ArchUnitNET.Loader;
using EtcdHa.Tests.Engine;
using Mono.Cecil;

namespace EtcdHa.Tests.Lint;

/// <summary>The built core and cmdlets, as ArchUnitNET sees them. The assemblies are read, and never loaded.</summary>
internal static class CompiledCode
{
    public static ArchUnitNET.Domain.Architecture Model { get; } = Load();

    /// <summary>The types in a namespace and below it.</summary>
    public static IEnumerable<IType> TypesIn(string @namespace)
        => Model.Types.Where(type => type.FullName.StartsWith(@namespace + ".", StringComparison.Ordinal));

    /// <summary>The sorted names of the types that call a matching method. A nested type counts as its outermost type.</summary>
    public static string[] Callers(this IEnumerable<IType> types, Func<MethodMember, bool> isMatch) =>
    [
        .. types.Where(type => type.GetCalledMethods().Any(isMatch))
            .Select(type => type.FullName.Split('+')[0].Split('.')[^1])
            .Distinct()
            .Order(StringComparer.Ordinal),
    ];

    /// <summary>ArchUnitNET's <c>Name</c> includes the parameters.</summary>
    public static string BareName(this MethodMember method) => method.Name.Split('(')[0];

    private static ArchUnitNET.Domain.Architecture Load()
    {
        string folder = Directory.CreateDirectory(Path.Combine(AppContext.BaseDirectory, nameof(CompiledCode))).FullName;
        foreach (string file in Directory.EnumerateFiles(BuiltModule.Bin, "*.dll", SearchOption.AllDirectories))
        {
            File.Copy(file, Path.Combine(folder, Path.GetFileName(file)), overwrite: true);
        }

        RevealGeneratedTypes(Path.Combine(BuiltModule.Dependencies, "EtcdHa.Core.dll"), folder);
        RevealGeneratedTypes(Path.Combine(BuiltModule.Bin, "EtcdHa.dll"), folder);
        return new ArchLoader().LoadFilteredDirectory(folder, "EtcdHa.Core.dll").LoadFilteredDirectory(folder, "EtcdHa.dll").Build();
    }

    // The compiler moves async code into nested types whose names start with '<'. ArchUnitNET skips these types, so it misses async
    // lambdas (https://github.com/TNG/ArchUnitNET/issues/230) and, in a Release build, async methods. In the copy they are ordinary types.
    private static void RevealGeneratedTypes(string assembly, string outputFolder)
    {
        using var resolver = new DefaultAssemblyResolver();
        resolver.AddSearchDirectory(BuiltModule.Bin);
        resolver.AddSearchDirectory(BuiltModule.Dependencies);
        using var module = ModuleDefinition.ReadModule(assembly, new ReaderParameters { AssemblyResolver = resolver });
        foreach (TypeDefinition type in module.GetTypes().Where(type => type.FullName.StartsWith("EtcdHa.", StringComparison.Ordinal)))
        {
            if (type.IsNested && type.Name.StartsWith('<'))
            {
                type.Name = type.Name.Replace('<', '_').Replace('>', '_');
            }

            // These attributes refer to the old names.
            foreach (MethodDefinition method in type.Methods)
            {
                foreach (CustomAttribute attribute in method.CustomAttributes.Where(NamesStateMachine).ToList())
                {
                    method.CustomAttributes.Remove(attribute);
                }
            }
        }

        module.Write(Path.Combine(outputFolder, Path.GetFileName(assembly)));
    }

    private static bool NamesStateMachine(CustomAttribute attribute)
        => attribute.AttributeType.Name.EndsWith("StateMachineAttribute", StringComparison.Ordinal);
}
