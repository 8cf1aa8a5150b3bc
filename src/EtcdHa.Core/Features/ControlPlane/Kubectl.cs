using System.Globalization;
using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <param name="Problem">Why kubectl has failed, as a sentence that starts with the host; null if it has succeeded.</param>
internal sealed record KubectlResult(string Output, string? Problem);

/// <summary>
/// Sends requests to one host's own API server, with kubectl and admin.conf on that host. The API servers of a cluster may differ, for
/// example in their encryption keys.
/// </summary>
/// <param name="manifest">Null for the server that admin.conf names, which is usually a load balancer.</param>
internal sealed partial class Kubectl(HostSession session, ApiServerManifest? manifest)
{
    public const string NoAnswer = "kubectl got no answer in time";

    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan ScriptMargin = TimeSpan.FromSeconds(20);

    private string[] Server => ShellSteps.KubectlServer(manifest is null ? null : ApiServerHost.UrlOf(manifest));

    /// <summary>Returns the shell words that start kubectl. It gets twice the timeout, because it repeats some requests.</summary>
    public static string Command(TimeSpan? requestTimeout = null)
    {
        int seconds = (int)Math.Ceiling((requestTimeout ?? RequestTimeout).TotalSeconds);
        return string.Create(CultureInfo.InvariantCulture, $"timeout {2 * seconds} {ShellSteps.Kubectl} --request-timeout={seconds}s");
    }

    /// <summary>
    /// Returns a resource type in a form that kubectl cannot take for a category. Any CustomResourceDefinition can have a category such
    /// as <c>secrets</c>, and kubectl then requests that custom type instead. A category has no dot.
    /// </summary>
    public static string ExactType(string type) => type.Contains('.', StringComparison.Ordinal) ? type : type + ".";

    /// <summary>The command must be safe to repeat.</summary>
    public async Task<KubectlResult> RunAsync(IEnumerable<string> arguments, CancellationToken cancellationToken, string input = "")
    {
        string script = $"printf %s {PosixShell.Quote(input)} | {Command()} {PosixShell.Join([.. Server, .. arguments])}\n";
        RemoteOutput output = await RunScriptAsync(script, RequestTimeout, cancellationToken);
        if (output.ExitCode == 0)
        {
            return new(output.Text, null);
        }

        string error = TerminalText.Line(QuotedContent().Replace(output.ErrorText, "").TrimEnd().Split('\n')[^1]).TrimEnd('.');
        return new("", $"{session.HostName}: {(error.Length > 0 ? error : NoAnswer)}.");
    }

    /// <summary>Runs a long read whose error must stay on the host, because it can quote a stored value.</summary>
    /// <param name="onError">A script that turns the variables <c>error</c> and <c>status</c> into an exit code.</param>
    /// <param name="keepsPartialOutput">Whether to return the output after a failure, when kubectl may have printed whole objects.</param>
    /// <param name="timeout">The time after which kubectl is stopped, with the status 124; null for 100 seconds.</param>
    public Task<RemoteOutput> RunWithoutErrorTextAsync(
        IEnumerable<string> arguments, string onError, bool keepsPartialOutput, TimeSpan? timeout, CancellationToken cancellationToken)
    {
        TimeSpan limit = timeout ?? ListTimeout;
        string run = keepsPartialOutput ? "request \"$@\"" : """output=$(request "$@") || exit; printf '%s\n' "$output" """;
        string script = string.Create(CultureInfo.InvariantCulture, $$"""
            request() {
            { error=$(timeout {{limit.TotalSeconds}} {{ShellSteps.Kubectl}} --cache-dir=/dev/null "$@" 2>&1 >&4); } 4>&1 && exit
            status=$?
            {{onError}}
            }
            set -- {{PosixShell.Join([.. Server, .. arguments])}}
            {{run}}

            """);
        return RunScriptAsync(script.ReplaceLineEndings("\n"), limit, cancellationToken);
    }

    private Task<RemoteOutput> RunScriptAsync(string script, TimeSpan timeout, CancellationToken cancellationToken)
        => session.RunAsync("run kubectl", script, timeout + ScriptMargin, cancellationToken, repeatable: true);

    // The reason of a validation or an admission check can quote the object, which may be a Secret.
    [GeneratedRegex("(?<=denied (the )?request|is invalid):.*", RegexOptions.Singleline)]
    private static partial Regex QuotedContent();
}
