using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Logs;

/// <summary>Reads the end of a static pod's log. All ages are by the host's clock.</summary>
internal static class PodLog
{
    /// <summary>Turns the output of <c>journalctl -o short-iso</c> into records like those of a container.</summary>
    public const string FromJournal = @"sed -E 's/^([0-9][^ ]*) [^ ]* [^ ]*: /\1 stderr F /'";

    public static string Script(StaticPodKind pod)
        => ContainerLog.Functions + $"log_container={pod.Name}\n" + ShellScript.Load("pod-log.sh");

    /// <summary>Returns the records that <see cref="Script"/> has read, oldest first.</summary>
    public static string[] Records(StaticPodKind pod, HostAnswer answer) => answer.Values($"{pod.Name}-log");

    /// <summary>Null if the host has not reported its time.</summary>
    public static DateTimeOffset? Now(HostAnswer answer) => RemoteAnswer.ParseTime(answer.Value("log-time"));

    /// <summary>Returns when each container began to log, oldest first. One that has logged nothing yet begins now.</summary>
    public static DateTimeOffset[] Starts(HostAnswer answer)
        => [.. answer.Values("log-start").Select(time => ContainerLines.ParseTime(time) ?? Now(answer)).OfType<DateTimeOffset>()];

    public static LogLine[] Parse(IEnumerable<string> records, HostAnswer answer)
    {
        DateTimeOffset? now = Now(answer);
        DateTimeOffset newest = Starts(answer).LastOrDefault();
        return
        [
            .. from line in ContainerLines.Read(records)
               select LogLine.Parse(line.Text) with { Age = now - line.Time, IsOfEarlierContainer = line.Time < newest },
        ];
    }
}
