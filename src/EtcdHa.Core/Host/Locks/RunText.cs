using System.Globalization;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Locks;

/// <summary>The errors and warnings about a locked host or an interrupted command.</summary>
internal static class RunText
{
    /// <summary>The error for a script that did not start because of the lock; null if the lock was not the problem.</summary>
    public static EtcdHaException? Refusal(RemoteOutput output)
    {
        string host = output.Host;
        EtcdRunJournal? holder = RunJournalReader.Holder(output.Answer);
        string lost = holder is null
            ? "the host was rebooted, or someone removed the lock"
            : $"{Describe(holder)} took over the lock";
        return output.ExitCode switch
        {
            HostLockScript.Locked when holder is not null => Locked(holder),
            HostLockScript.Lost => new EtcdLockException(EtcdError.HostLockLost, host, lost) { Subject = host, Holder = holder },
            HostLockScript.ChangedMeanwhile => new EtcdLockException(EtcdError.HostChangedConcurrently, host) { Subject = host },
            HostLockScript.Locked or HostLockScript.StepRunning
                => new EtcdLockException(EtcdError.HostStepStillRunning, host) { Subject = host },
            HostLockScript.NoFlock
                => new EtcdHostException(EtcdError.RemoteToolNotFound, host, "flock (package util-linux)") { Subject = host },
            _ => null,
        };
    }

    public static EtcdLockException Locked(EtcdRunJournal holder) => new(
        EtcdError.HostLocked,
        holder.HostName,
        Describe(holder),
        Time(holder.LastHeartbeat),
        holder.IsStepRunning ? "once the step that is still running on the host has finished" : "at " + Time(holder.ExpiresAt))
    {
        Subject = holder.HostName,
        Holder = holder,
    };

    public static string Interrupted(EtcdRunJournal run)
    {
        string how = run.State == EtcdRunState.Stopped ? "was stopped" : "was interrupted";
        string where = run.StepInFlight is { } step
            ? $"in the step '{step.Action}'{(run.HostName is null ? $" on {step.HostName}" : "")} that started at {Time(step.StartedAt)}"
            : "between two steps";
        return $"{run.HostName ?? run.StagingPath}: an earlier EtcdHa command {how}, {where}. That command was run by {Describe(run)}. "
            + "The current command removes the earlier command's temporary files and continues the work.";
    }

    public static string Describe(EtcdRunJournal run)
        => $"{run.Owner} (process {run.ProcessId}, {run.Command}, since {Time(run.StartedAt)})";

    private static string Time(DateTimeOffset? time)
        => time?.UtcDateTime.ToString("yyyy-MM-dd HH:mm:ss'Z'", CultureInfo.InvariantCulture) ?? "an unknown time";
}
