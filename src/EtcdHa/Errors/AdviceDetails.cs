namespace EtcdHa.Errors;

/// <summary>The details of an error until it is written. Only the pipeline thread knows the folder that its commands start from.</summary>
internal sealed class AdviceDetails : ErrorDetails
{
    // PowerShell prints the cmdlet's name before the message, and a label before the recommended action.
    private const int LabelWidth = 33;

    private readonly Message _advice;

    public AdviceDetails(string message, Message advice)
        : base(message)
    {
        _advice = advice;
        RecommendedAction = advice.ToString();
    }

    public static AdviceDetails Of(ErrorRecord error)
        => error.ErrorDetails as AdviceDetails ?? new(error.ToString(), error.ErrorDetails?.RecommendedAction ?? "");

    public AdviceDetails Prefixed(string prefix) => new(prefix + Message, _advice);

    public ErrorDetails Render(string? folder)
    {
        string message = MessageRenderer.ForConsole(Message, folder, LabelWidth);
        string action = MessageRenderer.ForConsole(_advice, folder, LabelWidth);
        return new(message) { RecommendedAction = action };
    }
}
