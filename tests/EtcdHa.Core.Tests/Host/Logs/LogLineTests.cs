using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Tests.Host.Logs;

public sealed class LogLineTests
{
    [Theory]
    [InlineData("""{"level":"warn","ts":"x","caller":"a.go:1","msg":"slow","n":1,"error":"why"}""", EtcdLogLevel.Warning, "slow: why n=1")]
    [InlineData("2026-11-26 15:14:43.123456 N | etcdmain: ready", EtcdLogLevel.Info, "ready")]
    [InlineData("2026-11-26 15:14:43.123456 C | etcdmain: failed", EtcdLogLevel.Fatal, "failed")]
    [InlineData("raft2026/11/26 15:14:43 WARN: stepped down", EtcdLogLevel.Warning, "stepped down")]
    [InlineData("WARNING: 2026/11/26 15:14:43 grpc: refused", EtcdLogLevel.Warning, "grpc: refused")]
    [InlineData("2026-11-26T15:14:43.123Z\tdebug\ta.go:1\tdetail", EtcdLogLevel.Debug, "a.go:1\tdetail")]
    [InlineData("E1127 05:19:51.750000    1234 run.go:74] \"command failed\"", EtcdLogLevel.Error, "\"command failed\"")]
    [InlineData("""{"ts":1.5,"caller":"a.go:1","msg":"failed","err":"why"}""", EtcdLogLevel.Error, "failed: why")]
    [InlineData("""{"ts":1.5,"msg":"started","v":0}""", EtcdLogLevel.Info, "started")]
    [InlineData("panic: invalid page", EtcdLogLevel.Fatal, "panic: invalid page")]
    [InlineData("goroutine 1 [running]:", null, "goroutine 1 [running]:")]
    public void The_level_and_the_message_are_read_from_each_format(string text, EtcdLogLevel? level, string message)
    {
        var line = LogLine.Parse(text);

        Assert.Equal((level, message), (line.Level, line.Text + line.Details));
    }

    [Theory]
    [InlineData("""{"level":"warn","msg":"took too long","request":"txn:<compare:<key:\"a\" value:\"S3\" > >"}""")]
    [InlineData("""{"level":"warn","msg":"took too long","request":"txn:<compare:<key:\"a\" value:\"S3 is cut""")]
    [InlineData("""{"level":"warn","msg":"invalid auth token","token":"S3"}""")]
    [InlineData("""{"level":"info","msg":"recognized","variable-name":"ETCD_A","variable-value":"S3"}""")]
    [InlineData("""{"level":"info","msg":"Running: ","args":["etcd","--discovery-password=S3"]}""")]
    [InlineData("""S3 of a line that was split\" > >","response":"size:4"}""")]
    [InlineData("""S3\" > >" with result "size:4" took too long (1s) to execute""")]
    [InlineData("\tS3,ValueFrom:nil,},} start failed")]
    [InlineData("S3AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA")]
    public void A_secret_is_removed_also_from_a_line_that_was_split(string text)
        => Assert.DoesNotContain("S3", LogLine.Parse(text).ToString(), StringComparison.Ordinal);

    [Theory]
    [InlineData("goroutine 201 [running]:", true)]
    [InlineData("go.uber.org/zap/zapcore.(*CheckedEntry).Write(0xc0001ba0c0, {0x0, 0x0, 0x0})", true)]
    [InlineData("\tgo.uber.org/zap@v1.17.0/zapcore/entry.go:234 +0x49b", true)]
    [InlineData("panic({0xe5d8a0?, 0xc0003a6000?})", true)]
    [InlineData("created by go.etcd.io/etcd/raft/v3.RestartNode in goroutine 1", true)]
    [InlineData("Path to the data directory (default).", false)]
    [InlineData("Started etcd.service - etcd - highly-available key value store.", false)]
    public void The_lines_after_a_panic_are_recognized(string text, bool isStackTrace)
        => Assert.Equal(isStackTrace, LogLine.Parse(text).IsStackTrace);

    [Fact]
    public void A_password_in_a_URL_is_removed_if_the_line_is_truncated_before_the_host()
    {
        string message = new string('.', LogLine.MaximumLength - " http://u:S3".Length) + " http://u:S3S3@proxy";

        Assert.DoesNotContain("S3", LogLine.Parse("I1127 05:19:51.7 1 a.go:1] " + message).Text, StringComparison.Ordinal);
    }

    [Fact]
    public void The_excerpts_for_findings_and_errors_have_no_secret()
    {
        const string Kubelet = """E1127 05:19:51.7 1 a.go:1] "Error syncing pod, skipping" err="proxy http://u:S3@a" pod="etcd" """;

        Assert.Equal(
            "failed: password:\"(redacted)\"",
            EtcdLog.LastErrors([LogLine.Parse("""{"level":"fatal","msg":"failed","error":"password:\"S3\""}""")], isRunning: false));
        Assert.Contains("http://(redacted)@a", KubeletJournal.Excerpt(Kubelet), StringComparison.Ordinal);
        Assert.Equal(["proxy http://(redacted)@a"], KubeletJournal.PodErrors([Kubelet]));
    }
}
