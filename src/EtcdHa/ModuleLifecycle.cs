using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace EtcdHa;

/// <summary>
/// Loads EtcdHa.Core and its dependencies in a private load context, so that they do not conflict with other versions of SSH.NET,
/// YamlDotNet or gRPC in the session.
/// </summary>
/// <remarks>PowerShell enumerates the exported types before it calls <see cref="OnImport"/>: no public type of this assembly may derive
/// from, implement or hold a value-type field of a type of EtcdHa.Core.</remarks>
public sealed class ModuleLifecycle : IModuleAssemblyInitializer, IModuleAssemblyCleanup
{
    /// <summary>Called by PowerShell for every runspace that imports the module.</summary>
    public void OnImport()
    {
        AssemblyLoadContext.Default.Resolving += ResolveCore;
        Formatting.SessionTypes.Add();
    }

    /// <summary>Called by PowerShell for every runspace that removes the module. What is loaded stays loaded.</summary>
    public void OnRemove(PSModuleInfo psModuleInfo) => AssemblyLoadContext.Default.Resolving -= ResolveCore;

    // Resolve only EtcdHa.Core for the default context. Other missing assemblies do not belong to this module.
    private static Assembly? ResolveCore(AssemblyLoadContext context, AssemblyName name) =>
        name.Name == DependencyLoadContext.EntryAssembly ? DependencyLoadContext.Instance.LoadFromAssemblyName(name) : null;

    private sealed class DependencyLoadContext() : AssemblyLoadContext("EtcdHa")
    {
        public const string EntryAssembly = "EtcdHa.Core";

        // One context per process: an assembly cannot be unloaded while a runspace uses it, and Import-Module -Force reuses it.
        public static readonly DependencyLoadContext Instance = new();

        private static readonly string Folder =
            Path.Combine(Path.GetDirectoryName(typeof(ModuleLifecycle).Assembly.Location)!, "Dependencies");

        // A package also contains ReadyToRun builds of some dependencies, for the platform that it was built on.
        private static readonly string Compiled =
            Path.Combine(Folder, $"net{Environment.Version.Major}-{RuntimeInformation.RuntimeIdentifier}");

        // Assemblies that are not in the folder (.NET, PowerShell, EtcdHa.Model) are shared: null falls back to the default context.
        protected override Assembly? Load(AssemblyName assemblyName)
        {
            string file = assemblyName.Name + ".dll";
            string? path = Array.Find([Path.Combine(Compiled, file), Path.Combine(Folder, file)], File.Exists);
            return path is null ? null : LoadFromAssemblyPath(path);
        }
    }
}
