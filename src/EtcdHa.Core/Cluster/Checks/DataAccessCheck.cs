using System.Globalization;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks that etcd can write to its existing data: the file system is writable, and etcd's user owns the files.</summary>
internal sealed class DataAccessCheck : IHostCheck
{
    public bool RunsInCauseSearch(HostKind kind, bool isSuspect) => isSuspect;

    public HostQuery Query(CheckSubject subject) => new($$"""
        data={{PosixShell.Quote(subject.Topology.DataDir)}}
        [ -d "$data/member" ] || { echo 'data-access|absent'; exit 0; }
        env test -w "$data/member" || printf 'data-read-only|%s\n' "$(findmnt -n -o TARGET -T "$data/member" | tail -n 1)"
        find "$data/" -maxdepth 3 \( -path "$data/" -o -path "$data/member" -o -path "$data/member/*" \) -printf 'data-owner|%U|%m\n'
        echo 'data-access|read'
        """.ReplaceLineEndings("\n"))
    {
        Needs = subject.Kind.HasStaticPod ? [HostEtcd.ManifestQuery] : [EtcdUnit.StoppedUserQuery, EtcdProcess.Query(subject.Topology)],
    };

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.DataAccess;
        string directory = subject.Topology.DataDir;
        if (answer.Value("data-access") is not "read")
        {
            return answer.Value("data-access") is null ? [Unknown(Kind, $"whether etcd can write to {directory}")] : [];
        }

        if (answer.Value("data-read-only") is { } mount)
        {
            CheckResult error = Error(
                Kind, $"{directory} is on a read-only file system",
                "Check dmesg for disk errors. If the disk is intact, make the file system writable again.");
            CommandLine[] remount = ShellSteps.Sudo(Effect.ChangesHost, $"mount -o remount,rw {PosixShell.Word(mount)}");
            return [error with { Commands = remount, Value = EtcdFindingId.DiskReadOnly }];
        }

        long? user = subject.Kind.HasStaticPod
            ? EtcdPod.Parse(answer.Of(HostEtcd.ManifestQuery))?.User.Id
            : FindStoppedServiceUser(subject, answer);

        // A group or a mode for everybody may give the user access to files of others.
        string[] owners =
        [
            .. answer.Rows("data-owner", 2).Where(row => row[0] != user?.ToString(CultureInfo.InvariantCulture) && IsPrivate(row[1]))
                .Select(row => row[0]).Distinct(),
        ];
        if (user is null or 0 || owners.Length == 0)
        {
            return [Pass(Kind, $"the file system of {directory} is writable{(user is null ? "" : " for etcd's user")}")];
        }

        CheckResult wrong = Error(
            Kind, $"etcd runs as user {user}, but files in {directory} belong to user {TerminalText.Line(string.Join(" and ", owners))}",
            "Give the data to etcd's user.");
        CommandLine[] chown = ShellSteps.Sudo(Effect.ChangesHost, $"chown -hR {user} {PosixShell.Word(directory + "/")}");
        return [wrong with { Commands = chown, Value = EtcdFindingId.DataOwnerWrong }];

        static bool IsPrivate(string mode) => mode.EndsWith("00", StringComparison.Ordinal);
    }

    // If an etcd has opened the data, a stopped unit is not the member's. A distribution's package can leave such a unit.
    private static long? FindStoppedServiceUser(CheckSubject subject, HostAnswer answer)
    {
        bool isDataInUse = answer.Of(EtcdProcess.Query(subject.Topology)).Any(process => process.UsesOwnData);
        return isDataInUse ? null : answer.Of(EtcdUnit.StoppedUserQuery);
    }
}
