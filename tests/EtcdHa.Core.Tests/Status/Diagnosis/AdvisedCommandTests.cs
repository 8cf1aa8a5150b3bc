using System.Globalization;
using System.Management.Automation.Language;
using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Tests.Configuration.Topology;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Status.Diagnosis;

/// <summary>Paths and names come from backup folders and hosts, and end up in commands that the operator pastes into PowerShell.</summary>
public sealed class AdvisedCommandTests
{
    private static readonly string[] Pieces =
    [
        "'", "\u2018", "\u2019", "\u201A", "\u201B", "\"", "\u201C", "\u201D", "\u201E", "`", "$",
        "$(1)", "@", "#", ";", "|", "&", ",", "{", ")", "<",
        " ", "\u00A0", "\n", "\r", "\t", "\0", "\e[2J", "\u009B", "\u202E", "\u2028", "-", "\u2013",
        "--%", ".", "..", "1", "0x", "e5", "kb", "a", "é", "😀",
    ];

    private static readonly Gen<string> Text =
        Gen.Choose(1, 6).SelectMany(count => Gen.Elements(Pieces).ArrayOf(count)).Select(string.Concat);

    [Fact]
    public void PowerShell_parses_an_advised_command_into_exactly_the_original_values() => Prop.ForAll(
        Text.ArrayOf(5).ToArbitrary(),
        values =>
        {
            Proposal proposal =
                new Proposal("Restore.", "Restore-EtcdCluster").With("BackupPath", values[1]).With("LostMember", values[2..4]);

            string line = proposal.CommandLine(Samples.Guide() with { Path = values[0] }, values[4]).Text;

            ScriptBlockAst script = Parser.ParseInput(line, out _, out ParseError[] errors);
            Assert.Empty(errors);
            var command = (CommandAst)Assert.Single(script.FindAll(node => node is CommandAst, searchNestedScriptBlocks: true));
            Assert.Equal(
                ["Restore-EtcdCluster", .. values], command.CommandElements.Where(e => e is not CommandParameterAst).SelectMany(ValuesOf));
            Assert.DoesNotContain(line, c => char.GetUnicodeCategory(c) is UnicodeCategory.Control or UnicodeCategory.Format);
        }).Check(Config.QuickThrowOnFailure.WithMaxTest(3000).WithQuietOnSuccess(true));

    // SafeGetValue throws for anything that PowerShell would have to run.
    private static IEnumerable<object> ValuesOf(CommandElementAst element)
        => element is ArrayLiteralAst list ? list.Elements.SelectMany(ValuesOf) : [element.SafeGetValue()];
}
