using System.Collections.Concurrent;
using System.Management.Automation;
using System.Management.Automation.Language;
using System.Text.RegularExpressions;
using EtcdHa.Commands;
using EtcdHa.HelpBuilder;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Help;

public sealed partial class HelpTests : IDisposable
{
    // Get-Help is slow, and several tests read the help of every cmdlet.
    private static readonly ConcurrentDictionary<string, PSObject> HelpOf = new();

    private static readonly DocSet Docs = DocSet.Load(BuiltModule.Root);

    private readonly PowerShellSession _session = new();

    public void Dispose() => _session.Dispose();

    [Fact]
    public void The_manifest_exports_exactly_the_existing_cmdlets()
    {
        string[] classes =
        [
            .. typeof(NewEtcdSshTargetCommand).Assembly.GetExportedTypes()
                .Select(type => (CmdletAttribute?)Attribute.GetCustomAttribute(type, typeof(CmdletAttribute)))
                .OfType<CmdletAttribute>().Select(cmdlet => $"{cmdlet.VerbName}-{cmdlet.NounName}").Order(StringComparer.Ordinal),
        ];
        Ast manifest = Parser.ParseFile(BuiltModule.Manifest, out _, out _);
        var data = (System.Collections.Hashtable)((HashtableAst)manifest.Find(ast => ast is HashtableAst, searchNestedScriptBlocks: false)!)
            .SafeGetValue();
        Assert.Equal(classes, ((object[])data["CmdletsToExport"]!).Cast<string>().Order(StringComparer.Ordinal));
        Assert.Equal(classes, Cmdlets().Select(c => c.Name).Order(StringComparer.Ordinal));
        Assert.All(
            new[] { "FunctionsToExport", "AliasesToExport", "VariablesToExport", "RequiredAssemblies" },
            key => Assert.Empty((object[])data[key]!));
    }

    [Fact]
    public void Every_cmdlet_has_synopsis_description_and_an_explained_example() => Assert.All(Cmdlets(), cmdlet =>
    {
        PSObject help = Help(cmdlet.Name);
        string synopsis = Text(help, "Synopsis");
        Assert.True(synopsis.Length > 0 && !synopsis.Contains(cmdlet.Name, StringComparison.Ordinal), $"{cmdlet.Name}: no synopsis");
        Assert.NotEmpty(Paragraphs(help.Properties["description"].Value));
        object[] examples = Items(Property(help, "examples"), "example");
        Assert.NotEmpty(examples);
        Assert.All(examples, example =>
        {
            Assert.Contains("Etcd", Text(example, "code"));
            Assert.NotEmpty(Paragraphs(Property(example, "remarks")));
        });
    });

    [Fact]
    public void The_first_sentence_of_every_synopsis_fits_80_columns()
        => Assert.All(Cmdlets(), cmdlet => Assert.Matches(@"^.{1,79}\.( |$)", Text(Help(cmdlet.Name), "Synopsis")));

    [Fact]
    public void Every_parameter_is_documented() => Assert.All(Cmdlets(), cmdlet =>
    {
        Dictionary<string, object> documented =
            Items(Property(Help(cmdlet.Name), "parameters"), "parameter").ToDictionary(p => Text(p, "name"));
        string[] actual =
            [.. cmdlet.ParameterSets.SelectMany(s => s.Parameters).Select(p => p.Name).Distinct().Except(Cmdlet.CommonParameters)];
        Assert.Equal(actual.Order(StringComparer.Ordinal), documented.Keys.Order(StringComparer.Ordinal));
        Assert.All(documented, parameter =>
            Assert.True(
                Paragraphs(Property(parameter.Value, "description")).Any(text => text.Length > 0), $"{cmdlet.Name} -{parameter.Key}"));
    });

    [Fact]
    public void Every_property_of_an_output_is_documented() => Assert.All(Cmdlets(), cmdlet =>
    {
        string[] documented =
        [
            .. Items(Property(Help(cmdlet.Name), "returnValues"), "returnValue").SelectMany(o => Paragraphs(Property(o, "description"))),
        ];
        Assert.All(
            cmdlet.OutputType.Select(output => output.Type).Where(type => type.Namespace == "EtcdHa").SelectMany(t => t.GetProperties()),
            property => Assert.Matches($@"(?m)^- {property.Name} \([\w\[\]]+\): \w.*\.$", string.Join('\n', documented)));
    });

    [Fact]
    public void A_page_lists_a_property_with_its_type_and_its_first_sentence() => Assert.Contains(
        "  - `Journals` (EtcdRunJournal[]): The run's entries in the journals of the workstation and of each host.",
        File.ReadAllLines(Path.Combine(BuiltModule.Root, "docs", "cmdlets", "Get-EtcdRunJournal.md")));

    [Fact]
    public void Every_example_parses_and_uses_parameters_that_exist()
    {
        Dictionary<string, CmdletInfo> cmdlets = Cmdlets().ToDictionary(c => c.Name, StringComparer.OrdinalIgnoreCase);
        Assert.All(cmdlets.Keys, name => Assert.All(Items(Property(Help(name), "examples"), "example"), example =>
        {
            Ast code = Parser.ParseInput(Text(example, "code"), out _, out ParseError[] errors);
            Assert.Empty(errors);
            foreach (CommandAst command in code.FindAll(ast => ast is CommandAst, searchNestedScriptBlocks: true).Cast<CommandAst>())
            {
                if (command.GetCommandName() is { } called && called.Contains("-Etcd", StringComparison.OrdinalIgnoreCase))
                {
                    Assert.True(cmdlets.TryGetValue(called, out CmdletInfo? cmdlet), $"{name}: an example calls {called}");
                    Assert.All(command.CommandElements.OfType<CommandParameterAst>(), p => cmdlet!.ResolveParameter(p.ParameterName));
                }
            }
        }));
    }

    [Fact]
    public void Every_example_creates_the_variables_that_it_uses()
        => Assert.All(Cmdlets(), cmdlet => Assert.All(Items(Property(Help(cmdlet.Name), "examples"), "example"), example =>
        {
            Ast code = Parser.ParseInput(Text(example, "code"), out _, out _);
            ILookup<bool, string> isAssigned = code.FindAll(ast => ast is VariableExpressionAst, searchNestedScriptBlocks: true).ToLookup(
                variable => variable.Parent is AssignmentStatementAst assignment
                    && assignment.Left == variable && !assignment.Right.Extent.Text.Contains($"{variable}", StringComparison.Ordinal),
                variable => ((VariableExpressionAst)variable).VariablePath.UserPath);
            string[] errorVariables = ["failed"];
            Assert.Empty(isAssigned[false].Except([.. isAssigned[true], .. errorVariables, "_", "args", "true", "false", "null"]));
        }));

    [Theory]
    [InlineData("Test-EtcdClusterHealth", "Quiet", "false")]
    [InlineData("Get-EtcdCluster", "Detailed", "false")]
    [InlineData("Export-EtcdStatus", "Path", "false")]
    [InlineData("Install-EtcdCluster", "Topology", "true")]
    public void A_parameter_is_required_only_if_every_parameter_set_requires_it(string cmdlet, string name, string required)
        => Assert.Equal(
            required, Text(Items(Property(Help(cmdlet), "parameters"), "parameter").Single(p => Text(p, "name") == name), "required"));

    [Fact]
    public void Every_cmdlet_says_what_its_members_are_for() => Assert.All(Cmdlets(), cmdlet => Assert.All(
        Items(Property(Help(cmdlet.Name), "parameters"), "parameter").Where(parameter => Text(parameter, "name") == "Member"),
        member => Assert.StartsWith("The ", Paragraphs(Property(member, "description")).First(), StringComparison.Ordinal)));

    [Fact]
    public void Help_gives_defaults_aliases_positions_and_links()
    {
        PSObject help = Help("New-EtcdSshTarget");
        Dictionary<string, object> parameters = Items(Property(help, "parameters"), "parameter").ToDictionary(p => Text(p, "name"));
        Assert.Equal("22", Text(parameters["Port"], "defaultValue"));
        Assert.Equal("Host, ComputerName", Text(parameters["HostName"], "aliases"));
        Assert.Equal("0", Text(parameters["HostName"], "position"));
        Assert.Equal("True (ByValue, ByPropertyName)", Text(parameters["HostName"], "pipelineInput"));
        Assert.Equal(
            "OpenSSH client configuration: https://man.openbsd.org/ssh_config",
            Text(Items(Property(help, "relatedLinks"), "navigationLink")[0], "linkText"));
    }

    [Fact]
    public void No_cmdlet_has_an_address_that_Get_Help_Online_would_open() => Assert.All(Cmdlets(), cmdlet =>
    {
        Assert.Empty(cmdlet.ImplementingType.GetCustomAttributes(typeof(CmdletAttribute), inherit: false)
            .Cast<CmdletAttribute>().Single().HelpUri);
        Assert.All(Items(Property(Help(cmdlet.Name), "relatedLinks"), "navigationLink"), link => Assert.Empty(Text(link, "uri")));
    });

    [Fact]
    public void Related_links_name_the_runbook() => Assert.Contains(
        TopicOf("disaster-recovery"),
        Items(Property(Help("Restore-EtcdCluster"), "relatedLinks"), "navigationLink").Select(link => Text(link, "linkText")));

    [Fact]
    public void The_generated_files_are_up_to_date()
    {
        IReadOnlyDictionary<string, string> files = HelpFiles.Generate(BuiltModule.Root, BuiltModule.Comments);

        Assert.All(files, file => Assert.Equal(file.Value, File.ReadAllText(Path.Combine(BuiltModule.Root, file.Key))));
        Assert.Empty(HelpFiles.Obsolete(BuiltModule.Root, files));
    }

    [Fact]
    public void Every_cmdlet_is_in_exactly_one_task_group() => Assert.Equal(
        Cmdlets().Select(cmdlet => cmdlet.Name).Order(StringComparer.Ordinal),
        TaskGroup.All.SelectMany(group => group.Cmdlets).Order(StringComparer.Ordinal));

    [Fact]
    public void The_pages_of_every_task_group_are_about_topics()
        => Assert.All(TaskGroup.All.SelectMany(group => group.Pages), path => Assert.True(Docs.Find(path)?.Topic is not null, path));

    [Integration]
    [Fact]
    public void Get_Help_finds_every_topic() => OnModulePath(() => Assert.All(Docs.Topics, page =>
        Assert.Contains("LONG DESCRIPTION", _session.Invoke($"Get-Help {page.Topic}").RequireNoErrors().Text())));

    [Integration]
    [Theory]
    [InlineData("upgrade", "Update-EtcdCluster", "upgrade")]
    [InlineData("replace", "Repair-EtcdMember", "replace-host")]
    [InlineData("rotate", "Update-EtcdCertificateAuthority", "rotate-ca")]
    [InlineData("expire", "Get-EtcdCertificate", "renew-certificates")]
    [InlineData("renew", "Update-EtcdCertificate", "renew-certificates")]
    [InlineData("disaster", "Restore-EtcdCluster", "disaster-recovery")]
    [InlineData("rollback", "Update-EtcdCluster", "upgrade")]
    [InlineData("maintenance", "Stop-EtcdMember", "host-maintenance")]
    [InlineData("defrag", "Optimize-EtcdDatabase", "database-full")]
    [InlineData("backup", "Backup-EtcdCluster", "backup")]
    [InlineData("restore", "Restore-EtcdCluster", "disaster-recovery")]
    public void Get_Help_finds_the_cmdlet_or_the_runbook_for_a_word(string word, string cmdlet, string runbook) => OnModulePath(() =>
    {
        string[] found = [.. _session.Invoke($"(Get-Help {word}).Name").RequireNoErrors().As<string>()];

        Assert.True(found.Contains(cmdlet) || found.Contains(TopicOf(runbook)), $"Get-Help {word} found: {string.Join(", ", found)}");
    });

    [Fact]
    public void The_documents_name_only_cmdlets_and_topics_that_exist()
    {
        string[] known = [.. Cmdlets().Select(cmdlet => cmdlet.Name), .. Docs.Topics.Select(page => page.Topic!)];

        // The changelog must name the cmdlets and topics that were removed.
        string[] files =
        [
            .. Directory.EnumerateFiles(BuiltModule.Root, "*.md").Where(file => Path.GetFileName(file) != "CHANGELOG.md"),
            .. Directory.EnumerateFiles(Path.Combine(BuiltModule.Root, "docs"), "*.md", SearchOption.AllDirectories),
        ];

        Assert.Empty(files.SelectMany(file => HelpName().Matches(File.ReadAllText(file)).Select(name => name.Value).Except(known)
            .Select(name => $"{Path.GetFileName(file)}: {name}")));
    }

    [Fact]
    public void The_format_file_shows_an_SSH_target_as_a_table()
    {
        _session.Invoke("New-EtcdSshTarget 10.0.0.6 -UserName ubuntu | Out-Host").RequireNoErrors();
        string shown = string.Join('\n', _session.Host.Lines);
        Assert.Contains(" User ", shown);
        Assert.Contains("10.0.0.6", shown);
        Assert.DoesNotContain("KnownHostsFile", shown);
    }

    private static string? TopicOf(string runbook) => Docs.Find($"docs/runbooks/{runbook}.md")?.Topic;

    // Get-Help finds about topics only in <module path>/EtcdHa, where Install-PSResource puts the module.
    private static void OnModulePath(Action test)
    {
        DirectoryInfo modules = Directory.CreateTempSubdirectory("etcdha-modules-");
        string? path = Environment.GetEnvironmentVariable("PSModulePath");
        try
        {
            Directory.CreateSymbolicLink(Path.Combine(modules.FullName, "EtcdHa"), BuiltModule.Root);
            Environment.SetEnvironmentVariable("PSModulePath", modules.FullName);
            test();
        }
        finally
        {
            Environment.SetEnvironmentVariable("PSModulePath", path);
            modules.Delete(recursive: true);
        }
    }

    [GeneratedRegex(@"\b(?:[A-Z][a-z]+-Etcd[A-Z]|about_EtcdHa)\w*\b(?!\.ps1)")]
    private static partial Regex HelpName();

    private IReadOnlyList<CmdletInfo> Cmdlets() =>
        [.. _session.Invoke("Get-Command -Module EtcdHa").RequireNoErrors().As<CmdletInfo>()];

    private PSObject Help(string name)
        => HelpOf.GetOrAdd(name, _ => _session.Invoke($"Get-Help {name} -Full").RequireNoErrors().Output.Single());

    private static object? Property(object item, string name) => PSObject.AsPSObject(item).Properties[name]?.Value;

    private static string Text(object item, string name) => Property(item, name)?.ToString()?.Trim() ?? "";

    private static object[] Items(object? parent, string name) => parent is null ? [] : Property(parent, name) switch
    {
        null => [],
        object[] many => many,
        PSObject { BaseObject: object[] many } => many,
        object one => [one],
    };

    private static string[] Paragraphs(object? description) => description switch
    {
        null => [],
        object[] many => [.. many.Select(p => Text(p, "Text"))],
        PSObject { BaseObject: object[] many } => [.. many.Select(p => Text(p, "Text"))],
        object one => [Text(one, "Text")],
    };
}
