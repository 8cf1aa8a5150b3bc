using System.Globalization;
using System.Resources;

namespace EtcdHa;

/// <summary>
/// The base class of all EtcdHa errors. <c>Errors.resx</c> has each error's message under its ID, and its recommended action under the ID
/// followed by <c>.Action</c>.
/// </summary>
/// <param name="cause">The inner exception, if any.</param>
/// <param name="errorId">The error ID.</param>
/// <param name="arguments">The values for the placeholders in the texts. Must not contain secrets.</param>
public abstract class EtcdHaException(Exception? cause, EtcdError errorId, object?[] arguments)
    : Exception(Format($"{errorId}", arguments), cause)
{
    private static readonly ResourceManager Texts = new("EtcdHa.Errors.Errors", typeof(EtcdHaException).Assembly);

    /// <summary>The error ID.</summary>
    public EtcdError Id { get; } = errorId;

    /// <summary>The name of <see cref="Id"/>, which is the first part of the ErrorRecord's FullyQualifiedErrorId.</summary>
    public string ErrorId => Id.ToString();

    /// <summary>What to do next. If the state of the cluster caused the error, the text ends with the recommended commands.</summary>
    public string RecommendedAction { get; set; } = Format($"{errorId}.Action", arguments);

    /// <summary>The diagnosis of the cluster after the error; empty if the state of the cluster did not cause the error.</summary>
    public IReadOnlyList<EtcdFinding> Findings { get; set => field = IndexedList.Of(value); } = IndexedList.Empty<EtcdFinding>();

    /// <summary>The member, host, path or value that becomes the ErrorRecord's TargetObject. The default is the first argument.</summary>
    public object? Subject { get; init; } = arguments.FirstOrDefault();

    /// <summary>The operation that failed with this error; null if no cmdlet was changing a cluster.</summary>
    public EtcdOperation? Operation { get; set; }

    /// <summary>The values that override this refusal, such as those of -LostMember.</summary>
    internal IReadOnlyList<string> ToConfirm { get; init; } = [];

    private static string Format(string key, object?[] arguments)
    {
        string text = Texts.GetString(key, CultureInfo.InvariantCulture)
            ?? throw new MissingManifestResourceException($"Errors.resx has no text '{key}'.");
        return TerminalText.Sanitize(string.Format(new ArgumentFormatter(), text, arguments));
    }

    // Any argument can have text from a host. The format "quoted" makes it an argument of a command on the workstation.
    private sealed class ArgumentFormatter : IFormatProvider, ICustomFormatter
    {
        public object? GetFormat(Type? formatType) => formatType == typeof(ICustomFormatter) ? this : null;

        public string Format(string? format, object? arg, IFormatProvider? formatProvider)
        {
            if (arg is TextBlock block)
            {
                return block.Text;
            }

            string text = arg is IFormattable value ? value.ToString(format, CultureInfo.InvariantCulture) : $"{arg}";
            string line = TerminalText.Line(text, TerminalText.MaxSentence);
            return format == "quoted" ? TerminalText.SingleQuoted(line) : line;
        }
    }
}
