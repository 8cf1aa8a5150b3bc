using System.Diagnostics.CodeAnalysis;
using System.Security;
using EtcdHa.Async;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>
/// The PowerShell pipeline as one of several clusters uses it. Messages and prompts start with the cluster's name, an error counts toward
/// the failure limit, and a confirmation waits for the cluster's turn.
/// </summary>
/// <param name="index">The position of the cluster in the pipeline.</param>
/// <param name="progress">The cluster's progress bar, which replaces the progress bars of its hosts.</param>
internal sealed class ClusterPipeline(
    IPipeline pipeline,
    FleetSchedule schedule,
    FleetSchedule.Turn turn,
    FleetOutput output,
    int index,
    IProgress<string> progress,
    CancellationToken cancellationToken) : IPipeline
{
    /// <summary>Counts the cluster as failed before its error is written.</summary>
    public void Fail() => schedule.Fail(turn);

    /// <summary>Waits until the cluster may be changed, without asking for confirmation.</summary>
    public Task BeginChangesAsync() => ConfirmAsync(() => Task.FromResult(true));

    public void WriteObject(object? value) => output.AddResult(index, () => pipeline.WriteObject(value));

    public void WriteFile(string path) => output.AddResult(index, () => pipeline.WriteFile(path));

    public void WriteError(ErrorRecord error)
    {
        error.ErrorDetails = AdviceDetails.Of(error).Prefixed(Prefix);
        output.WriteError(error);
        Fail();
    }

    public void WriteWarning(Message text) => pipeline.WriteWarning(Prefix + text);

    public void WriteVerbose(string text) => pipeline.WriteVerbose(Named(text));

    public void WriteDebug(string text) => pipeline.WriteDebug(Named(text));

    public void WriteHost(Message text, string source) => pipeline.WriteHost(Prefix + text, source);

    public void WriteProgress(ProgressRecord record)
    {
        if (record.RecordType == ProgressRecordType.Processing)
        {
            progress.Report(record.ParentActivityId < 0 ? record.StatusDescription : $"{record.Activity}: {record.StatusDescription}");
        }
    }

    public Task<bool> ShouldProcessAsync(string target, string action)
        => ConfirmAsync(() => pipeline.ShouldProcessAsync(Named(target), action));

    public Task<bool> ShouldProcessAsync(string description, string question, string caption)
        => ConfirmAsync(() => pipeline.ShouldProcessAsync(Named(description), question, Named(caption)));

    public TimeSpan PromptTime => pipeline.PromptTime;

    public Task<bool?> AskAsync(string caption, string question) => pipeline.AskAsync(Named(caption), question);

    public Task<SecureString?> PromptForSecretAsync(string question) => pipeline.PromptForSecretAsync(Named(question));

    public Task DrainAsync() => pipeline.DrainAsync();

    public Task<string?> CallAsync(object command, string argument) => pipeline.CallAsync(command, argument);

    [DoesNotReturn]
    public void ThrowTerminatingError(ErrorRecord error) => pipeline.ThrowTerminatingError(error);

    private string Prefix => $"[{turn.Name}] ";

    private string Named(string text) => Prefix + text;

    private async Task<bool> ConfirmAsync(Func<Task<bool>> ask)
        => await schedule.ConfirmAsync(turn, ask, cancellationToken) ?? throw new ClusterSkippedException();
}
