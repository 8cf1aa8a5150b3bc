namespace EtcdHa.Async;

/// <summary>Carries a terminating error from a cmdlet's background task to PowerShell's pipeline thread.</summary>
internal sealed class TerminatingErrorException(ErrorRecord error) : Exception(error.Exception.Message, error.Exception)
{
    public ErrorRecord Error { get; } = error;
}
