using System.Reflection;
using System.Runtime.Loader;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Import;

public class ImportTests
{
    private const string UseCore =
        "(TabExpansion2 'New-EtcdSshTarget -').CompletionMatches.Count; New-EtcdSshTarget h -ConnectTimeout 1m30s";
    private static readonly string Import = $"Import-Module '{BuiltModule.Manifest}'";

    [Fact]
    public void The_manifest_imports_and_a_cmdlet_works()
    {
        using var session = new PowerShellSession();
        EtcdSshTarget target = session.Invoke("New-EtcdSshTarget 10.0.0.6 -UserName ubuntu").RequireNoErrors().As<EtcdSshTarget>().Single();
        Assert.Equal("ubuntu@10.0.0.6", target.ToString());
    }

    [Fact]
    public void Types_of_the_model_are_type_literals_and_types_of_the_core_are_not()
    {
        using var session = new PowerShellSession();
        Assert.Equal("ubuntu@h:2222", session.Invoke("[EtcdHa.EtcdSshTarget] 'ubuntu@h:2222'").RequireNoErrors().Text());
        session.Invoke(UseCore).RequireNoErrors();
        Assert.Equal(
            "False",
            session.Invoke("$null -ne ('EtcdHa.Core.Configuration.Releases.KubernetesReleases' -as [type])").RequireNoErrors().Text());
    }

    [Fact]
    public void The_module_works_after_removal_reimport_and_a_forced_import()
    {
        using var session = new PowerShellSession();
        session.Invoke(UseCore).RequireNoErrors();
        session.Invoke("Remove-Module EtcdHa").RequireNoErrors();
        Assert.Equal(
            "CommandNotFoundException",
            Assert.Single(session.Invoke("$PSModuleAutoLoadingPreference = 'None'; New-EtcdSshTarget h").Errors).FullyQualifiedErrorId);
        session.Invoke(Import).RequireNoErrors();
        session.Invoke(UseCore).RequireNoErrors();
        session.Invoke(Import + " -Force").RequireNoErrors();
        session.Invoke(Import + " -Force").RequireNoErrors();
        session.Invoke(UseCore).RequireNoErrors();
    }

    [Fact]
    public void Importing_in_one_runspace_and_removing_in_another_leaves_the_first_working()
    {
        using var first = new PowerShellSession();
        using (var second = new PowerShellSession())
        {
            second.Invoke("Remove-Module EtcdHa").RequireNoErrors();
        }

        first.Invoke(UseCore).RequireNoErrors();
    }

    [Theory]
    [InlineData("Renci.SshNet")]
    [InlineData("YamlDotNet")]
    public void Another_version_of_a_dependency_in_the_session_does_not_conflict_with_the_core(string name)
    {
        using var session = new PowerShellSession();
        session.Invoke(UseCore).RequireNoErrors();
        AssemblyLoadContext own = AssemblyLoadContext.All.Single(context => context.Name == "EtcdHa");
        Assembly ours = own.LoadFromAssemblyName(new AssemblyName(name));
        Assembly theirs = AssemblyLoadContext.Default.Assemblies.Single(assembly => assembly.GetName().Name == name);
        Assert.StartsWith(BuiltModule.Dependencies, ours.Location);
        Assert.StartsWith(Path.Combine(AppContext.BaseDirectory, "Rivals"), theirs.Location);
        Assert.NotEqual(ours.GetName().Version, theirs.GetName().Version);
    }

    [Fact]
    public void The_core_shares_the_model_and_the_engine_with_the_session()
    {
        using var session = new PowerShellSession();
        session.Invoke(UseCore).RequireNoErrors();
        AssemblyLoadContext own = AssemblyLoadContext.All.Single(context => context.Name == "EtcdHa");
        Assert.Contains(own.Assemblies, assembly => assembly.GetName().Name == "EtcdHa.Core");
        Assert.DoesNotContain(
            own.Assemblies, assembly => assembly.GetName().Name is "EtcdHa" or "EtcdHa.Model" or "System.Management.Automation");
    }

    [Fact]
    public void Every_dependency_of_the_core_is_shipped_or_is_part_of_the_runtime_unless_only_banned_APIs_need_it()
    {
        // The runtime of this test is newer, and has libraries that the runtime of PowerShell 7.6 lacks.
        string framework = typeof(ImportTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(attribute => attribute.Key == "OldestRuntime").Value!;
        string[] missing =
        [
            .. Directory.EnumerateFiles(BuiltModule.Dependencies, "*.dll")
                .SelectMany(file => Metadata.References(file).Select(name => (File: Path.GetFileName(file), Name: name)))
                .Where(reference => !new[] { BuiltModule.Dependencies, framework, BuiltModule.Bin }
                    .Any(folder => File.Exists(Path.Combine(folder, reference.Name + ".dll"))))
                .Select(reference => $"{reference.File} -> {reference.Name}"),
        ];

        // Before you add a reference, ban the APIs that need it in src/BannedSymbols.txt.
        string[] omitted =
        [
            "JsonPointer.Net.dll -> Humanizer",
            "Microsoft.Extensions.Logging.Abstractions.dll -> Microsoft.Extensions.DependencyInjection.Abstractions",
            "dotnet-etcd.dll -> Microsoft.Extensions.DependencyInjection",
            "dotnet-etcd.dll -> Microsoft.Extensions.DependencyInjection.Abstractions",
        ];
        Assert.Equal(omitted, missing.Order(StringComparer.Ordinal));
    }
}
