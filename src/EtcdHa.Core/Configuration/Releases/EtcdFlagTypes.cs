using System.Collections.Frozen;
using System.Globalization;
using System.Net;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Releases;

/// <summary>
/// The values that etcd's flags accept. In doubt, a value counts as accepted. Sources: the definitions at the tags that
/// <see cref="EtcdFlags"/> names, Validate in server/embed/config.go, and client/pkg/tlsutil and logutil.
/// </summary>
internal static partial class EtcdFlagTypes
{
    public const string CipherSuites = "cipher-suites";

    // An experimental flag has the type of the flag without that prefix.
    private static readonly FrozenDictionary<string, FlagType> Types = new Dictionary<string, FlagType>(
    [
        .. Rows(new("true or false", (value, _) => ParseBoolean(value) is not null), """
            auto-tls client-cert-auth compact-hash-check-enabled debug discovery-insecure-skip-tls-verify discovery-insecure-transport
            enable-distributed-tracing enable-grpc-gateway enable-lease-checkpoint enable-lease-checkpoint-persist enable-log-rotation
            enable-pprof enable-v2 force-new-cluster initial-corrupt-check initial-election-tick-advance memory-mlock
            next-cluster-version-compatible peer-auto-tls peer-client-cert-auth peer-skip-client-san-verification pre-vote
            socket-reuse-address socket-reuse-port stop-grpc-service-on-defrag strict-reconfig-check txn-mode-write-with-shared-buffer
            unsafe-no-fsync
            """),
        .. Rows(new("false, or etcd only prints its version", (value, _) => ParseBoolean(value) == false), "version"),
        .. Rows(
            new("a whole number without a unit", (value, _) => ParseInteger(value) is { } n && n >= long.MinValue && n <= long.MaxValue),
            "backend-batch-limit compaction-batch-limit distributed-tracing-sampling-rate max-learners quota-backend-bytes"),
        .. Rows(Unsigned(ulong.MaxValue), """
            auth-token-ttl bcrypt-cost bootstrap-defrag-threshold-megabytes election-timeout heartbeat-interval max-request-bytes
            max-snapshots max-txn-ops max-wals proxy-dial-timeout proxy-failure-wait proxy-read-timeout proxy-refresh-interval
            proxy-write-timeout self-signed-cert-validity snapshot-catchup-entries snapshot-count
            """),
        .. Rows(Unsigned(uint.MaxValue), "max-concurrent-streams"),
        .. Rows(new("a duration with the unit ms, s, m or h", (value, _) => IsDuration(value)), """
            backend-batch-interval compaction-sleep-interval corrupt-check-time discovery-dial-timeout discovery-keepalive-time
            discovery-keepalive-timeout discovery-request-timeout downgrade-check-time grpc-keepalive-interval grpc-keepalive-min-time
            grpc-keepalive-timeout raft-read-timeout raft-write-timeout warning-apply-duration warning-unary-request-duration
            watch-progress-notify-interval
            """),
        .. Rows(
            new("a positive duration with the unit ms, s, m or h", (value, _) => IsPositiveDuration(value)), "compact-hash-check-time"),
        .. Rows(new("a whole number, or a duration with the unit s, m or h", IsRetention), "auto-compaction-retention"),
        .. Rows(
            Urls("a list of URLs such as https://host:port, without a path", _ => true),
            "advertise-client-urls initial-advertise-peer-urls"),
        .. Rows(
            Urls("a list of URLs such as http://address:port, with an IP address and no path", CanBind),
            "listen-client-http-urls listen-client-urls listen-metrics-urls listen-peer-urls"),
        .. Rows(Choice("periodic", "revision", ""), "auto-compaction-mode"),
        .. Rows(Choice("exit", "proxy"), "discovery-fallback"),
        .. Rows(Choice("new", "existing"), "initial-cluster-state"),
        .. Rows(Choice("json", "console", ""), "log-format"),
        .. Rows(Choice("off", "readonly", "on"), "proxy"),
        .. Rows(Choice("TLS1.2", "TLS1.3", ""), "tls-min-version tls-max-version"),
        .. Rows(new("zap", (value, etcd) => IsChoice(value, etcd, "zap") || (value == "capnslog" && etcd?.Minor < 5)), "logger"),
        .. Rows(new("debug, info, warn, error, panic or fatal", IsLogLevel), "log-level"),
        .. Rows(
            new("simple or jwt, followed by its options", (value, etcd) => IsChoice(value.Split(',')[0], etcd, "simple", "jwt", "")),
            "auth-token"),
        .. Rows(ListOf("Go's names of cipher suites, separated only by commas", IsCipherSuite), CipherSuites),
        .. Rows(ListOf("write-only, write-only-drop-data or gone", IsV2Stage), "v2-deprecation"),
        .. Rows(ListOf("a list of this etcd version's features, each with =true or =false", IsFeatureGate), EtcdFlags.FeatureGates),
    ]).ToFrozenDictionary(StringComparer.Ordinal);

    // CipherSuites and InsecureCipherSuites of Go's crypto/tls, and the two older names that etcd adds.
    private static readonly string[] Suites = EtcdFlags.Words("""
        TLS_AES_128_GCM_SHA256 TLS_AES_256_GCM_SHA384 TLS_CHACHA20_POLY1305_SHA256
        TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA256 TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
        TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384 TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305
        TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256 TLS_ECDHE_ECDSA_WITH_RC4_128_SHA
        TLS_ECDHE_RSA_WITH_3DES_EDE_CBC_SHA TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA256
        TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256 TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
        TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305 TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256 TLS_ECDHE_RSA_WITH_RC4_128_SHA
        TLS_RSA_WITH_3DES_EDE_CBC_SHA TLS_RSA_WITH_AES_128_CBC_SHA TLS_RSA_WITH_AES_128_CBC_SHA256 TLS_RSA_WITH_AES_128_GCM_SHA256
        TLS_RSA_WITH_AES_256_CBC_SHA TLS_RSA_WITH_AES_256_GCM_SHA384 TLS_RSA_WITH_RC4_128_SHA
        """);

    /// <summary>Returns what the value of a flag must be, if etcd rejects this value; otherwise null.</summary>
    /// <param name="etcd">Null if the version is unknown.</param>
    public static string? Expectation(string flag, string value, Version? etcd)
    {
        bool isExperimental = flag.StartsWith(EtcdFlagConflicts.OldPrefix, StringComparison.Ordinal);
        FlagType? type = Types.GetValueOrDefault(isExperimental ? flag[EtcdFlagConflicts.OldPrefix.Length..] : flag);
        return type is null || type.Accepts(value, etcd) ? null : type.Description;
    }

    /// <summary>Parses as Go's flag package does, which allows 0x10, 0o20, 020, 0b10000 and 1_6. Null if the text is no integer.</summary>
    public static Int128? ParseInteger(string text)
    {
        Match match = Integer().Match(text);
        if (!match.Success)
        {
            return null;
        }

        int radix = match.Groups["prefix"].Value.ToUpperInvariant() switch
        {
            "0X" => 16,
            "0O" or "0" => 8,
            "0B" => 2,
            _ => 10,
        };
        Int128 number = 0;
        foreach (char digit in match.Groups["digits"].Value.Where(c => c != '_'))
        {
            number = (number * radix) + int.Parse([digit], NumberStyles.HexNumber, CultureInfo.InvariantCulture);
            if (number > ulong.MaxValue)
            {
                return null;
            }
        }

        return text[0] == '-' ? -number : number;
    }

    private static bool? ParseBoolean(string text) => text switch
    {
        "1" or "t" or "T" or "true" or "True" or "TRUE" => true,
        "0" or "f" or "F" or "false" or "False" or "FALSE" => false,
        _ => null,
    };

    private static bool IsDuration(string value) => GoDuration.TryParse(value, out _);

    // A TimeSpan would round a few nanoseconds down to zero.
    private static bool IsPositiveDuration(string value) => IsDuration(value) && value[0] != '-' && value.Any(c => c is >= '1' and <= '9');

    // parseCompactionRetention in server/embed/etcd.go. Early releases also accept a negative number.
    private static bool IsRetention(string value, Version? etcd)
    {
        bool isNumber = long.TryParse(value, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out long number);
        bool needsPositive = etcd?.Minor >= 5;
        return value.Length == 0 || IsDuration(value) || (isNumber && (number >= 0 || !needsPositive));
    }

    // checkBindURLs in server/embed/config.go.
    private static bool CanBind(string host) => host == "localhost" || IPAddress.TryParse(host, out _);

    // A later release can add a choice, but none with quotes or spaces.
    private static bool IsChoice(string value, Version? etcd, params string[] choices)
        => choices.Contains(value) || (!EtcdFlags.IsChecked(etcd) && Word().IsMatch(value));

    // Since etcd 3.5, zap parses the level, in any case. It knows "warning" since its release 1.27.1.
    private static bool IsLogLevel(string value, Version? etcd)
    {
        string level = etcd?.Minor < 5 ? value : value.ToLowerInvariant();
        return IsChoice(level, etcd, "debug", "info", "warn", "error", "dpanic", "panic", "fatal", "")
            || (level == "warning" && etcd?.Minor >= 7);
    }

    private static bool IsCipherSuite(string name, Version? etcd) => IsChoice(name, etcd, Suites);

    // EtcdFlags.FindValue has the releases that know write-only-skip-check.
    private static bool IsV2Stage(string stage, Version? etcd)
        => IsChoice(stage, etcd, "write-only", "write-only-skip-check", "write-only-drop-data", "gone")
            || (stage == "not-yet" && etcd?.Minor < 6);

    // server/features/etcd_features.go and pkg/featuregate.
    private static bool IsFeatureGate(string gate, Version? etcd)
    {
        if (gate.Split('=', 2, StringSplitOptions.TrimEntries) is not [var name, var value])
        {
            return gate.Length == 0;
        }

        bool isKnown = IsChoice(name, etcd, [.. EtcdFlagConflicts.Features.Values, "SetMemberLocalAddr", "AllAlpha", "AllBeta"])
            || (name is "FastLeaseKeepAlive" or "PriorityRequest" && etcd?.Minor >= 7);
        return isKnown && ParseBoolean(value) is not null;
    }

    private static FlagType Unsigned(ulong most) => new(
        "a whole number without a sign or a unit", (value, _) => value is [not ('+' or '-'), ..] && ParseInteger(value) <= most);

    private static FlagType Choice(params string[] choices)
        => new(string.Join(" or ", choices.Where(choice => choice.Length > 0)), (value, etcd) => IsChoice(value, etcd, choices));

    private static FlagType Urls(string description, Func<string, bool> acceptsHost)
    {
        return new(description, (value, _) => value.Length == 0 || value.Split(',').All(Accepts));

        bool Accepts(string text)
        {
            Match url = Url().Match(text.Trim());
            Group host = url.Groups["host"];
            return url.Success && (!host.Success || acceptsHost(host.Value));
        }
    }

    private static FlagType ListOf(string description, Func<string, Version?, bool> accepts)
        => new(description, (value, etcd) => value.Split(',').All(item => accepts(item, etcd)));

    private static IEnumerable<KeyValuePair<string, FlagType>> Rows(FlagType type, string flags)
        => EtcdFlags.Words(flags).Select(flag => KeyValuePair.Create(flag, type));

    [GeneratedRegex("""
        \A[+-]?( (?<prefix>0[xX])(?<digits>(_?[0-9a-fA-F])+) | (?<prefix>0[bB])(?<digits>(_?[01])+)
        | (?<prefix>0[oO]?)(?<digits>(_?[0-7])+) | (?<digits>0|[1-9](_?[0-9])*) )\z
        """,
        RegexOptions.ExplicitCapture | RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Integer();

    // NewURLs in client/pkg/types.
    [GeneratedRegex(@"\A(https?://([^/]*@)?(?<host>[^/]*):[^/:]*|unixs?:.*)\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Url();

    [GeneratedRegex(@"\A[A-Za-z0-9_.-]+\z")]
    private static partial Regex Word();

    /// <param name="Description">Completes the sentence "The value must be …".</param>
    private sealed record FlagType(string Description, Func<string, Version?, bool> Accepts);
}
