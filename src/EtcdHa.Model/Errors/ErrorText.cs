using System.Globalization;
using System.Resources;
using System.Text.RegularExpressions;

namespace EtcdHa;

/// <summary>
/// Fills in the texts of <c>Errors.resx</c>. There, a line that starts with <c>PS&gt; </c> is a command for the workstation, and a line
/// that starts with <c>$ </c> is one for a host that only reads. With <c>$! </c>, it has the effect <see cref="Effect.ChangesHost"/>. Any
/// other effect needs the planner. The format <c>quoted</c> makes a value an argument in PowerShell, and <c>path</c> does the same for a
/// local path.
/// </summary>
internal static partial class ErrorText
{
    private static readonly ResourceManager Texts = new("EtcdHa.Errors.Errors", typeof(ErrorText).Assembly);

    /// <param name="key">The name of the text.</param>
    /// <param name="arguments">A <see cref="Message"/> keeps its lines. Any other value may come from a host, and becomes one line.</param>
    public static Message Of(string key, object?[] arguments)
    {
        string text = Texts.GetString(key, CultureInfo.InvariantCulture)
            ?? throw new MissingManifestResourceException($"Errors.resx has no text '{key}'.");
        return Message.Join(text.ReplaceLineEndings("\n").Split('\n').Select(line => line switch
        {
            ['P', 'S', '>', ' ', .. var command] => Command(command, effects: null, arguments),
            ['$', ' ', .. var command] => Command(command, Effect.Reads, arguments),
            ['$', '!', ' ', .. var command] => Command(command, Effect.ChangesHost, arguments),
            _ => Fill(line, arguments),
        }));
    }

    /// <summary>Removes the end of an error message that makes sense only if a command was refused.</summary>
    public static string AsEvidence(string text) => text.Replace(" Nothing was changed.", "", StringComparison.Ordinal).TrimEnd('.');

    private static CommandLine Command(string template, Effect? effects, object?[] arguments)
        => new CommandLine($"{Fill(template, arguments)}", effects).WithPaths(
            Part().Matches(template).Where(part => part.Groups["format"].Value == "path").Select(part => $"{arguments[IndexOf(part)]}"));

    private static Message Fill(string template, object?[] arguments) => Part().Matches(template)
        .Select(part => part.Groups["index"].Success
            ? Value(arguments[IndexOf(part)], part.Groups["format"].Value)
            : part.Groups["text"].Value)
        .Aggregate(Message.Empty, (before, part) => before + part);

    private static int IndexOf(Match part) => int.Parse(part.Groups["index"].Value, CultureInfo.InvariantCulture);

    private static Message Value(object? argument, string format) => argument switch
    {
        Message message => message,
        CommandLine command => command,
        _ when format is "quoted" or "path" => TerminalText.SingleQuoted(OneLine($"{argument}")),
        IFormattable value => OneLine(value.ToString(format, CultureInfo.InvariantCulture)),
        _ => OneLine($"{argument}"),
    };

    private static string OneLine(string text) => TerminalText.Line(text, TerminalText.MaxSentence);

    // A doubled brace, a placeholder of String.Format, or other text.
    [GeneratedRegex(@"(?<text>[{}])\k<text>|\{(?<index>\d+)(:(?<format>[^}]*))?\}|(?<text>[^{}]+)")]
    private static partial Regex Part();
}
