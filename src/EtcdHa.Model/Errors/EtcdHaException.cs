using System.Globalization;
using System.Resources;

namespace EtcdHa;

/// <summary>The base of every error EtcdHa raises. Id, message and recommended action come from one resource, <c>Errors.resx</c>: the key
/// is the id, <c>&lt;id&gt;.Action</c> says what to do next.</summary>
/// <param name="cause">The exception behind it, if there is one.</param>
/// <param name="errorId">The resource key.</param>
/// <param name="arguments">What fills the text's placeholders; never a secret.</param>
public abstract class EtcdHaException(Exception? cause, EtcdError errorId, object?[] arguments)
    : Exception(Format($"{errorId}", arguments), cause)
{
    private static readonly ResourceManager Texts = new("EtcdHa.Errors.Errors", typeof(EtcdHaException).Assembly);

    /// <summary>Which error this is.</summary>
    public EtcdError Id { get; } = errorId;

    /// <summary>The name of <see cref="Id"/>, which is the first part of the ErrorRecord's FullyQualifiedErrorId.</summary>
    public string ErrorId => Id.ToString();

    /// <summary>What to do next, in one or two sentences.</summary>
    public string RecommendedAction { get; } = Format($"{errorId}.Action", arguments);

    /// <summary>What the error is about, the ErrorRecord's target: a member, host, path or value. Where nothing else is said, the first
    /// thing the text names.</summary>
    public object? Subject { get; init; } = arguments.FirstOrDefault();

    /// <summary>The result of the run that this error ended, with its phases and all its errors. Null for an error outside such a
    /// run.</summary>
    public EtcdOperation? Operation { get; set; }

    private static string Format(string key, object?[] arguments)
    {
        string text = Texts.GetString(key, CultureInfo.CurrentUICulture)
            ?? throw new MissingManifestResourceException($"Errors.resx has no text '{key}'.");
        return string.Format(CultureInfo.InvariantCulture, text, arguments);
    }
}
