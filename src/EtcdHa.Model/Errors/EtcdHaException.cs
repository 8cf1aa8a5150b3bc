using System.Globalization;
using System.Resources;

namespace EtcdHa;

/// <summary>
/// The base class of all EtcdHa errors. The texts come from <c>Errors.resx</c>: the key <c>&lt;id&gt;</c> has the message, and
/// <c>&lt;id&gt;.Action</c> has the recommended action.
/// </summary>
/// <param name="cause">The inner exception, if any.</param>
/// <param name="errorId">The resource key.</param>
/// <param name="arguments">The values for the placeholders in the texts. Must not contain secrets.</param>
public abstract class EtcdHaException(Exception? cause, EtcdError errorId, object?[] arguments)
    : Exception(Format($"{errorId}", arguments), cause)
{
    private static readonly ResourceManager Texts = new("EtcdHa.Errors.Errors", typeof(EtcdHaException).Assembly);

    /// <summary>The error ID.</summary>
    public EtcdError Id { get; } = errorId;

    /// <summary>The name of <see cref="Id"/>, which is the first part of the ErrorRecord's FullyQualifiedErrorId.</summary>
    public string ErrorId => Id.ToString();

    /// <summary>What to do next, in one or two sentences.</summary>
    public string RecommendedAction { get; } = Format($"{errorId}.Action", arguments);

    /// <summary>
    /// The member, host, path or value that the error is about. It becomes the TargetObject of PowerShell's ErrorRecord. The default is the
    /// first value that is inserted into the error message.
    /// </summary>
    public object? Subject { get; init; } = arguments.FirstOrDefault();

    /// <summary>
    /// The result of the cluster operation that failed with this error, including the operation's steps and all its errors. Null if the
    /// error did not occur while a cmdlet was changing a cluster.
    /// </summary>
    public EtcdOperation? Operation { get; set; }

    private static string Format(string key, object?[] arguments)
    {
        string text = Texts.GetString(key, CultureInfo.CurrentUICulture)
            ?? throw new MissingManifestResourceException($"Errors.resx has no text '{key}'.");
        return string.Format(CultureInfo.InvariantCulture, text, arguments);
    }
}
