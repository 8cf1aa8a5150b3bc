using System.Management.Automation.Host;

namespace EtcdHa.Errors;

/// <summary>
/// Calls ShouldProcess. If the session cannot prompt, the error mentions -Confirm:$false, which PowerShell's own error does not.
/// </summary>
internal static class Confirmation
{
    public static bool ConfirmChange(this PSCmdlet cmdlet, string target, string action)
        => Ask(cmdlet, () => cmdlet.ShouldProcess(TerminalText.Sanitize(target), TerminalText.Sanitize(action)));

    public static bool ConfirmChange(this PSCmdlet cmdlet, string description, string question, string caption)
    {
        string wrapped = MessageRenderer.ForConsole(description, firstColumn: "What if: ".Length);
        return Ask(cmdlet, () => cmdlet.ShouldProcess(wrapped, TerminalText.Sanitize(question), caption));
    }

    private static bool Ask(PSCmdlet cmdlet, Func<bool> shouldProcess)
    {
        try
        {
            return shouldProcess();
        }
        catch (Exception e) when (e is PSInvalidOperationException or HostException)
        {
            string command = cmdlet.MyInvocation.MyCommand.Name;
            cmdlet.Terminate(ErrorRecords.From(new EtcdPlanException(e, EtcdError.ConfirmationUnavailable, command), null));
            return false;
        }
    }
}
