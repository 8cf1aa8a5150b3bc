using System.Text.RegularExpressions;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.BackupTimer;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Host;

/// <summary>
/// Values reach a shell through <see cref="PosixShell"/> only, and commands reach a host through <see cref="RemoteShell"/> only.
/// </summary>
public sealed partial class ShellTextTests
{
    // Has the characters that can break out of a command line: unquoted, in single quotes, or in double quotes.
    private const string Hostile = "/x'\"$(reboot)`reboot`;reboot\n|&<>*?~{a,b}\\ !! #";

    public static TheoryData<string, string> Scripts() => new()
    {
        { "paths", StatScript.Script([Hostile, "~/" + Hostile], []) },
        { "units", StatScript.Script([], [Hostile]) },
        { "files", FileRead.Script([new(FileReadKind.Text, Hostile), new(FileReadKind.Certificates, Hostile)]) },
        { "certificate", PlacedCertificate.Query(Hostile).Script },
        { "key", PlacedKey.Query(Hostile).Script },
        { "space", DiskSpace.Query(Hostile).Script },
        { "restart", UnitRestart.Script(Hostile, isEnabled: false, isVerifiedLater: false) },
        { "wait", UnitRestart.WaitScript(Hostile, TimeSpan.FromSeconds(5), new("host", $"since|{Hostile}\nwait_for|{Hostile}"), false) },
        { "placement", HostPlacement.Script(Changes(), State(), "0123456789ABCDEF").Script },
        { "data directory", DataDirectoryState.Query(Samples.Guide() with { DataDir = Hostile }, Samples.Guide().Members[0]).Script },
        { "etcds", EtcdProcess.Query(Samples.Guide() with { DataDir = Hostile }).Script },
        {
            "backup",
            BackupScript.For(
                Samples.Guide() with { DataDir = Hostile, CertificatesDir = Hostile }, Samples.Guide().Members[0], new())
        },
        { "lock", HostLockScript.Wrap(Run(), false, Hostile, Hostile, [Hostile], "true\n") },
        { "lock taken", HostLockScript.Acquire(Run(), true) },
        { "lock kept", HostLockScript.Heartbeat(Run()) + HostLockScript.Release(Run()) },
    };

    [Theory]
    [MemberData(nameof(Scripts))]
    public void A_hostile_value_is_quoted_everywhere_in_a_script(string name, string script)
    {
        Assert.NotEmpty(name);

        // After the quoted words are removed, no part of the value may remain.
        string rest = QuotedWord().Replace(script, "");

        Assert.Contains("reboot", script, StringComparison.Ordinal);
        Assert.DoesNotContain("reboot", rest, StringComparison.Ordinal);
    }

    private static HostRun Run() => new(new RunIdentity(Hostile, Hostile, 1, Hostile, Hostile), OperationLog.Silent);

    private static HostState State()
        => new("infra0", "ubuntu", "ubuntu", Hostile, new Dictionary<string, PathState>(), new Dictionary<string, UnitState>());

    private static IReadOnlyList<ItemChange> Changes()
    {
        HostItem[] items =
        [
            new DirectoryItem(Hostile, 0x1ED, Enforce: true),
            new FileItem(Hostile + "/file", new byte[] { 1 }, HostItem.RootOwner, 0x180, Hostile),
        ];
        HostState absent = State() with { Paths = items.ToDictionary(s => s.Target, _ => PathState.Absent) };
        return ItemComparer.Compare(items, absent);
    }

    // '…' with '\'' inside, as PosixShell writes it.
    [GeneratedRegex(@"'[^']*'(?:\\''[^']*')*")]
    private static partial Regex QuotedWord();
}
