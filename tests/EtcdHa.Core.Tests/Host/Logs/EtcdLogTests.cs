using System.Globalization;
using EtcdHa.Core.Host.Logs;

namespace EtcdHa.Core.Tests.Host.Logs;

public sealed class EtcdLogTests
{
    private const string FatalMessage = "member b3a4986d80afe339 has already been bootstrapped";
    private const string Zap =
        """{"level":"fatal","ts":"2026-11-26T15:14:43.000Z","caller":"etcdmain/etcd.go:204","msg":"discovery failed","error":"member """
        + """b3a4986d80afe339 has already been bootstrapped","stacktrace":"go.etcd.io/etcd"}""";
    private const string Capnslog = "2026-11-26 15:14:43.123456 C | etcdmain: " + FatalMessage;
    private const string Chatter =
        """{"level":"info","ts":"2026-11-26T15:14:42.900Z","msg":"opened backend db","path":"/var/lib/etcd/member/snap/db"}""";

    [Theory]
    [InlineData("{0}")]
    [InlineData("2026-11-26T15:14:43.123456789Z stderr F {0}")]
    [InlineData("2026-11-26T15:14:43.123456789+01:00 stdout F {0}")]
    public void A_fatal_error_is_found_in_the_zap_capnslog_and_CRI_log_formats(string around)
    {
        Assert.Equal("discovery failed: " + FatalMessage, Of(Wrapped(Chatter), Wrapped(Zap)));
        Assert.Equal(FatalMessage, Of(Wrapped("2026-11-26 15:14:42.123456 I | etcdserver: name = infra2"), Wrapped(Capnslog)));

        string Wrapped(string line) => string.Format(CultureInfo.InvariantCulture, around, line);
    }

    [Fact]
    public void An_error_from_before_a_running_etcd_became_ready_is_not_reported()
    {
        const string Ready = """{"level":"info","msg":"ready to serve client requests"}""";

        Assert.Equal("", EtcdLog.LastErrors(Parse([Capnslog, Ready]), isRunning: true));
        Assert.Equal(FatalMessage, EtcdLog.LastErrors(Parse([Ready, Capnslog]), isRunning: true));
        Assert.Equal(FatalMessage, EtcdLog.LastErrors(Parse([Capnslog, Ready]), isRunning: false));
    }

    [Fact]
    public void A_crash_message_that_was_logged_as_partial_lines_is_joined()
    {
        const string Prefix = "2026-11-26T15:14:43.123456789Z stderr ";

        Assert.Equal("fatal error: fault", Of(Prefix + "P fatal error: ", Prefix + "P fault", Prefix + "F ", Prefix + "F goroutine 1"));
    }

    [Fact]
    public void A_fatal_error_is_found_in_the_Docker_log_format()
        => Assert.Equal(FatalMessage, Of("{\"log\":\"" + Capnslog + "\\n\",\"stream\":\"stderr\",\"time\":\"2026-11-26T15:14:43Z\"}"));

    [Fact]
    public void A_repeated_fatal_error_is_reported_once_and_takes_precedence_over_later_errors()
        => Assert.Equal(
            "discovery failed: " + FatalMessage,
            Of(Zap, Chatter, Zap, """{"level":"error","msg":"later"}""", """{"level":"warn","msg":"last"}"""));

    [Theory]
    [InlineData(false, "flag provided but not defined: -no-such")]
    [InlineData(true, "")]
    public void Without_an_error_the_last_line_is_reported_only_if_etcd_is_not_running(bool isRunning, string words)
        => Assert.Equal(words, EtcdLog.LastErrors(Parse([Chatter, "", "flag provided but not defined: -no-such"]), isRunning));

    [Fact]
    public void A_flag_error_is_reported_instead_of_the_usage_text()
        => Assert.Equal(
            "flag provided but not defined: -no-such",
            Of(
                "flag provided but not defined: -no-such",
                "Usage:",
                "  etcd grpc-proxy",
                "    Run the stateless etcd v3 gRPC L7 reverse proxy."));

    [Theory]
    [InlineData("panic: invalid freelist page: 0, page type is unknown<00>")]
    [InlineData("fatal error: fault")]
    public void A_crash_is_explained_by_its_error_and_not_by_the_stack_trace(string error)
        => Assert.Equal(error, Of(Chatter, error, "goroutine 1 [running]:", "\tgo.etcd.io/bbolt/db.go:323 +0x1a5"));

    [Fact]
    public void Truncated_and_unstructured_lines_are_returned_without_control_characters()
    {
        Assert.Equal("", Of());
        Assert.Equal("{\"level\":\"fatal\",\"msg\":\"cut", Of("{\"level\":\"fatal\",\"msg\":\"cut"));
        Assert.Equal("[1]", Of("[1]"));
        Assert.Equal("a\uFFFDb", Of("a\u0007b"));
    }

    [Fact]
    public void Only_lines_from_after_the_restart_are_quoted()
    {
        string[] older =
        [
            "ne that was cut",
            "2026-11-26T15:14:42.999999000Z stderr F a",
            "2026-11-26T16:14:42+01:00 stderr F b",
            """{"log":"c","time":"2026-11-26T15:14:42Z"}""",
        ];
        string[] newer =
        [
            "2026-11-26T15:14:43.123456789Z stderr F d",
            "2026-11-26T14:14:44.1-01:00 stderr F e",
            """{"log":"f","time":"2026-11-26T15:14:44.123456789Z"}""",
        ];

        Assert.Equal(newer, EtcdLog.Since([.. older, .. newer], new DateTimeOffset(2026, 11, 26, 15, 14, 43, TimeSpan.Zero)));
    }

    [Theory]
    [InlineData("flag provided but not defined: -quota-backend-byte", "quota-backend-byte=1", "quota-backend-byte")]
    [InlineData("Error: unknown flag: --typo", "typo=true", "typo")]
    [InlineData("invalid value \"8GB\" for flag -quota-backend-bytes: parse error", "quota-backend-bytes=8GB", "quota-backend-bytes")]
    [InlineData("invalid value \"8GB\" for flag -quota-backend-bytes: parse error", "quota-backend-bytes=0", null)]
    [InlineData("invalid value \"\\\"7\\\"\" for flag -max-wals: parse error", "max-wals=\"7\"", "max-wals")]
    [InlineData("invalid boolean value \"yes\" for -enable-pprof: parse error", "enable-pprof=yes", "enable-pprof")]
    [InlineData("""{"level":"warn","msg":"failed to verify flags","error":"--election-timeout[100ms] is too short"}""", "name=a", "")]
    [InlineData("panic: unrecognized level: \"“warn”\"", "log-level=“warn”", "log-level")]
    public void A_rejected_flag_is_found_before_the_usage_text(string line, string setting, string? flag)
    {
        string[]? found = EtcdLog.RejectedFlags([.. Parse([line, "Usage:", "  etcd [flags]"])], [new(setting)])?.Flags;

        Assert.Equal(flag, found is null ? null : string.Join(' ', found));
    }

    [Fact]
    public void The_errors_of_a_clean_stop_are_ignored_but_not_those_of_the_next_start()
    {
        string[] stop =
        [
            """{"level":"info","msg":"received signal; shutting down","signal":"terminated"}""",
            """{"level":"error","msg":"setting up serving from embedded etcd failed.","error":"use of closed network connection"}""",
            """{"level":"info","msg":"closed etcd server"}""",
        ];
        string[] start = ["""{"level":"info","msg":"Running: ","args":["etcd"]}""", """{"level":"error","msg":"cannot open"}"""];

        Assert.Equal("closed etcd server", Of(stop));
        Assert.Equal("cannot open", Of([.. stop, .. start]));
    }

    [Theory]
    [InlineData(
        "2026-11-26 15:14:43.123456 C | etcdserver/membership: cluster cannot be downgraded (current version: 3.4.23 is lower than "
            + "determined cluster version: 3.5).",
        5)]
    [InlineData(
        """{"level":"fatal","msg":"invalid downgrade; server version is lower than determined cluster version","""
            + """ "current-server-version":"3.5.30","determined-cluster-version":"3.6.0"}""",
        6)]
    [InlineData("""{"level":"fatal","msg":"discovery failed","error":"version \"3.7.0\" is not supported"}""", 7)]
    [InlineData("""{"level":"warn","msg":"slow request","key":"is lower than determined cluster version: 3.9"}""", null)]
    public void The_version_of_data_that_is_too_new_is_read_from_the_fatal_error(string line, int? minor)
        => Assert.Equal(minor, EtcdLog.RefusedDataMinor(Parse([line])));

    private static IEnumerable<LogLine> Parse(string[] records) => ContainerLines.Join(records).Select(LogLine.Parse);

    private static string Of(params string[] lines) => EtcdLog.LastErrors(Parse(lines), isRunning: false);
}
