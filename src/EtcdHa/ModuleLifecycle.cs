using System.Reflection;
using System.Runtime.InteropServices;
using System.Runtime.Loader;

namespace EtcdHa;

/// <summary>
/// Loads EtcdHa.Core and its dependencies in a private load context, so that they do not conflict with other versions of SSH.NET,
/// YamlDotNet or gRPC in the session.
/// </summary>
/// <remarks>
/// EtcdHa.Core can be loaded only after PowerShell has called <see cref="OnImport"/>, but PowerShell inspects this assembly's public types
/// before that call. A public type in this assembly must therefore not derive from or implement a type from EtcdHa.Core. It must also not
/// have a field of a struct or enum type from EtcdHa.Core.
/// </remarks>
public sealed class ModuleLifecycle : IModuleAssemblyInitializer, IModuleAssemblyCleanup
{
    /// <summary>Called by PowerShell for every runspace that imports the module.</summary>
    public void OnImport()
    {
        // A policy that constrains the session may also block single libraries. A command would find that out only while it runs.
        if (new SessionState().LanguageMode != PSLanguageMode.FullLanguage)
        {
            DependencyLoadContext.Instance.LoadAll();
        }

        AssemblyLoadContext.Default.Resolving += ResolveCore;
        Formatting.SessionTypes.Add();
    }

    /// <summary>
    /// Called by PowerShell for every runspace that removes the module. Assemblies that are already loaded are not unloaded.
    /// </summary>
    public void OnRemove(PSModuleInfo psModuleInfo) => AssemblyLoadContext.Default.Resolving -= ResolveCore;

    // Any other missing assembly does not belong to this module.
    private static Assembly? ResolveCore(AssemblyLoadContext context, AssemblyName name) =>
        name.Name == DependencyLoadContext.EntryAssembly ? DependencyLoadContext.Instance.LoadFromAssemblyName(name) : null;

    private sealed class DependencyLoadContext() : AssemblyLoadContext("EtcdHa")
    {
        public const string EntryAssembly = "EtcdHa.Core";

        // Import-Module -Force reuses this context, because its assemblies cannot be unloaded while a runspace uses them.
        public static readonly DependencyLoadContext Instance = new();

        private static readonly string Folder =
            Path.Combine(Path.GetDirectoryName(typeof(ModuleLifecycle).Assembly.Location)!, "Dependencies");

        // The folder with precompiled (ReadyToRun) dependencies for this platform. It exists only if the package was built on the same
        // platform.
        private static readonly string Compiled =
            Path.Combine(Folder, $"net{Environment.Version.Major}-{RuntimeInformation.RuntimeIdentifier}");

        public void LoadAll()
        {
            foreach (string path in Directory.EnumerateFiles(Folder, "*.dll"))
            {
                var name = new AssemblyName(Path.GetFileNameWithoutExtension(path));
                try
                {
                    LoadFromAssemblyName(name);
                }
                catch (Exception e) when (e is FileLoadException or BadImageFormatException)
                {
                    string reason = e.GetBaseException().Message.Trim().TrimEnd('.');
                    throw new EtcdStagingException(e, EtcdError.ModuleFileBlocked, PathOf(name), reason);
                }
            }
        }

        // Returns null for .NET, PowerShell and EtcdHa.Model, so that the default context supplies them.
        protected override Assembly? Load(AssemblyName assemblyName)
            => PathOf(assemblyName) is { } path ? LoadFromAssemblyPath(path) : null;

        private static string? PathOf(AssemblyName name)
        {
            string file = name.Name + ".dll";
            return Array.Find([Path.Combine(Compiled, file), Path.Combine(Folder, file)], File.Exists);
        }
    }
}
