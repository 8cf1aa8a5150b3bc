using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Tests.Host.Logs;

public sealed class RecentLogTests
{
    [Theory]
    [InlineData("""{"level":"warn","msg":"slow fdatasync","took":"6.01s","expected-duration":"1s"}""", "SlowSync 6.01s")]
    [InlineData("2027-01-02 10:00:00.1 W | wal: sync duration of 1.5s, expected less than 1s", "SlowSync 1.5s")]
    [InlineData("""{"level":"info","logger":"raft","msg":"raft.node: a1 changed leader from a1 to b2 at term 7"}""", "Election 7")]
    [InlineData("raft2027/01/02 10:00:00 INFO: raft.node: a1 elected leader b2 at term 8", "Election 8")]
    [InlineData("""{"level":"info","msg":"b2 [term 2] received MsgTimeoutNow from a1 and starts an election"}""", "LeaderTransfer ")]
    [InlineData("""{"level":"info","msg":"received signal; shutting down","signal":"terminated"}""", "Stop ")]
    [InlineData(
        """{"level":"warn","msg":"rejected connection","remote-addr":"[fd00::9]:41","error":"x509: expired"}""",
        "CertificateError fd00::9")]
    [InlineData(
        """2027-01-02 10:00:00.1 I | embed: rejected connection from "10.0.0.9:41" (error "x509: expired")""", "CertificateError 10.0.0.9")]
    [InlineData("""{"level":"warn","msg":"rejected connection","remote-addr":"10.0.0.9:41","error":"EOF"}""", null)]
    [InlineData(
        """{"level":"warn","msg":"apply request took too long","request":"slow fdatasync took=9s"}""",
        "Warning apply request took too long")]
    public void A_line_becomes_a_typed_event(string line, string? expected)
        => Assert.Equal(expected, RecentLog.Parse(line, default) is { } found ? $"{found.Kind} {found.Value}" : null);

    [Theory]
    [InlineData(true, 900, 2)]
    [InlineData(true, 60, 1)]
    [InlineData(true, 10, 0)]
    [InlineData(false, 900, 0)]
    public void Restarts_count_only_after_etcd_has_served_and_since_the_last_intervention(bool hasServed, int undisturbed, int expected)
    {
        LogEvent between = new(hasServed ? LogEventKind.Ready : LogEventKind.Warning, TimeSpan.FromSeconds(98));

        RecentLog log = new([Restart(40), between, Restart(100)], TimeSpan.FromSeconds(undisturbed));

        Assert.Equal(expected, log.Restarts.Count);

        static LogEvent Restart(int age) => new(LogEventKind.Start, TimeSpan.FromSeconds(age)) { IsRestart = true };
    }
}
