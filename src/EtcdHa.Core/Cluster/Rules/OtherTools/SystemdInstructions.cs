using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.PrintedCommands;
using static EtcdHa.Core.Host.PrintedCommands.ShellSteps;
using static EtcdHa.Core.Transport.Shell.PosixShell;

namespace EtcdHa.Core.Cluster.Rules.OtherTools;

/// <summary>How to do with systemctl and etcd's own tools what EtcdHa does not do on members that run as services.</summary>
internal sealed class SystemdInstructions(ClusterFacts facts)
{
    // Other users could replace or read a file in a shared folder such as /var/tmp.
    private const string Snapshot = "/root/etcd-snapshot.db";

    private const string UnknownDirectory = "<data directory>";
    private const string UnknownLog = "<WAL directory>";

    private EtcdTopology Topology => facts.Topology;

    /// <summary>Returns the command that keeps a removed member from starting again.</summary>
    public Message Disable(EtcdMember member)
        => Step(Effect.StopsEtcd, $"If the host of {member} still exists, run there:", Systemctl("disable --now", member));

    // A unit with Type=notify finishes its start only with a quorum.
    public string Systemctl(string verb, EtcdMember member)
    {
        bool wouldHang = verb is "start" or "restart" && !facts.HasQuorum && facts.Hosts.Count > 0;
        return $"systemctl {verb}{(wouldHang ? " --no-block" : "")} {Word(UnitOf(member))}";
    }

    public Message For(ChangeRequest request) => request switch
    {
        RestoreRequest restore => Restore(restore),
        StartRequest => OnEach(request.Targets, "start"),
        StopRequest => OnEach(request.Targets, "stop"),
        RestartRequest => OnEach(request.Targets, "restart"),
        UninstallRequest { EndsCluster: true } => OnEach(request.Targets, "disable --now"),
        UninstallRequest => Message.Join(
            OnEach(request.Targets, "disable --now"), "When the member is down, Remove-EtcdMember removes it from the cluster."),
        AddMemberRequest add => Join(add.Added, []),
        RepairMemberRequest repair => Join(repair.Repaired, repair.Targets),
        ChangeMemberRequest change => Message.Join(
            Step(
                Effect.ChangesCluster, $"On {change.Member}, update the member list:",
                UpdateMember(Topology, change.Member, IdOf(change.Member), PeerUrlsOf(change.Changed))),
            ChangeSettings([change.Member], "Then change the name or the URLs, and issue certificates for a new address.")),
        { Operation: ClusterOperation.RenewCertificates or ClusterOperation.CopyFiles or ClusterOperation.ReplaceFiles }
            => Message.Join(request.Targets.Select(Renew)),
        { Operation: ClusterOperation.RotateCa } => "Rotate the CA with the tool that installed etcd, or migrate the cluster to hosts that "
            + $"EtcdHa manages. The CA is {Topology.Members[0].PathOf(Topology, KubeadmCertificates.CaCertificateFile)}.",
        { Operation: ClusterOperation.Upgrade } => Message.Join(
            "Take a backup. Then install the new etcd programs with the tool that installed the old ones, on one host at a time.",
            OnEach(request.Targets, "restart")),
        { Operation: ClusterOperation.ConfigureClients }
            => $"Set --etcd-servers={string.Join(',', Topology.ClientUrls())} on each API server, with the tool that installed it.",
        { Operation: ClusterOperation.Operate } => Message.Join(request.Targets.Select(member => Step(
            Effect.RestartsEtcd, $"On {member}, when the other members are healthy:", Systemctl("stop", member),
            $"etcdutl defrag --data-dir {PathWord(PathsOf(member).Directory)}", ChangeOwner(PathsOf(member)),
            Systemctl("start", member)))),
        _ when request.Targets.All(member => facts.HostOf(member)?.Etcd.IsRunning == false) => OnEach(request.Targets, "start"),
        _ => ChangeSettings(
            request.Targets, "etcd's flags are in its unit, or in the environment or configuration file that the unit names."),
    };

    // A topology has one data directory, and may lack a setting. Each service has its own paths.
    private DataPaths PathsOf(EtcdMember member)
    {
        HostFacts? host = facts.HostOf(member);
        string directory = FindDirectory(host) ?? UnknownDirectory;
        EtcdCommandLine? settings = host?.Etcd.Own is [var running, ..] ? running.Settings : host?.UnitSettings;

        // A unit does not show the settings that a script adds.
        string? log = settings?[WalVolume.Flag] ?? (host?.Etcd.IsRunning == true ? null : member.ExtraValue(Topology, WalVolume.Flag));
        if (string.IsNullOrEmpty(log))
        {
            return new(directory, log: null);
        }

        // The settings can have relative paths, or those of a container.
        if (settings?["data-dir"]?.TrimEnd('/') is { Length: > 0 } given && log.StartsWith(given + "/", StringComparison.Ordinal))
        {
            return new(directory, directory + log[given.Length..]);
        }

        return new(directory, log.StartsWith('/') ? log : UnknownLog);
    }

    private string? FindDirectory(HostFacts? host)
    {
        if (host?.Etcd.Own.FirstOrDefault(etcd => etcd.UsesOtherData) is { } running)
        {
            return (running.OtherDataDirectory ?? running.Settings["data-dir"]) is ['/', ..] path ? path : null;
        }

        return host is { Data.Exists: false, ClusterId: null } ? null : Topology.DataDir;
    }

    // A placeholder stays unquoted, so that the shell refuses a command in which it was not replaced.
    private static string PathWord(string path) => path.StartsWith('<') ? path : Word(path);

    private static string ChangeOwner(DataPaths paths)
        => $"chown -R --reference={PathWord(paths.Directory)} {string.Join(' ', paths.Folders.Reverse().Select(PathWord))}";

    private static IEnumerable<string> RenameData(DataPaths paths)
        => paths.Folders.Select(PathWord).Select(folder => $"[ ! -e {folder} ] || mv -T {folder} {folder}.$(date +%s)");

    /// <summary>A unit on another host is a guess, and one host must not choose what the operator starts or stops there.</summary>
    /// <param name="member">Null for a host that the topology lacks.</param>
    public string UnitOf(EtcdMember? member)
    {
        IEnumerable<HostFacts> known = facts.Hosts.Where(host => host.Unit is not null);
        var usual = MostHosts.Say(known, host => host.Unit!.Name, Topology.Members.Count);
        string? name = (member is null ? null : facts.HostOf(member)?.Unit?.Name) ?? (usual is { IsUndisputed: true } ? usual.Value : null);
        return name is null or ['-', ..] ? "etcd" : name;
    }

    private string Etcdctl(EtcdMember member) => ShellSteps.Etcdctl(Topology, member);

    private string IdOf(EtcdMember member) => facts.Membership.EntryAt(member)?.Id ?? facts.HostOf(member)?.MemberId ?? "<member ID>";

    private string[] MoveDataAside(EtcdMember member) => [Systemctl("stop", member), .. RenameData(PathsOf(member)).Select(Shell)];

    private string PeerUrlsOf(EtcdMember member) => string.Join(',', facts.Membership.PeerUrlsOf(Topology, member));

    private Message OnEach(IEnumerable<EtcdMember> members, string verb) => Message.Join(
        from member in members
        group member by Systemctl(verb, member) into same
        let effect = verb is "start" or "restart" ? Effect.RestartsEtcd : Effect.StopsEtcd
        select Step(effect, $"On {string.Join(", ", same)}{(same.Count() > 1 ? ", one host at a time" : "")}:", same.Key));

    // Each host gets the name of its own unit.
    private Message OnAll(Effect effect, string sentence, IEnumerable<EtcdMember> members, string verb, params string[] before)
        => Message.Join(
            from member in members
            group member by Systemctl(verb, member) into same
            select Step(effect, $"{sentence} on {string.Join(", ", same)}:", [.. before, same.Key]));

    private Message ChangeSettings(IReadOnlyList<EtcdMember> members, string sentence) => Message.Join(
        Step(Effect.Reads, $"{sentence} To find the file on {members[0]}:", Systemctl("cat", members[0])),
        OnAll(Effect.CorrectsSettings, "After the edit, one host at a time, run", members, "restart", "systemctl daemon-reload"));

    private Message Renew(EtcdMember member)
    {
        string[] names = [KubeadmCertificates.ServerName, KubeadmCertificates.PeerName];
        IEnumerable<string> files = names.Select(name => member.PathOf(Topology, name + ".crt")).Distinct();
        return Step(
            Effect.ReplacesKeys | Effect.RestartsEtcd,
            $"On {member}, replace {string.Join(" and ", files)} with the tool that issued them. Keep the SANs, and sign with the CA "
                + $"{member.PathOf(Topology, KubeadmCertificates.CaCertificateFile)}. Then:",
            Systemctl("restart", member));
    }

    private Message Join(EtcdMember joining, IReadOnlyList<EtcdMember> replaced)
    {
        EtcdMember[] others = [.. Topology.Members.Except(replaced).OrderByDescending(facts.IsHealthy)];
        if (others.Length == 0)
        {
            return "The cluster has no other member to copy the data from. Get-EtcdCluster shows how to restore it.";
        }

        string etcdctl = Etcdctl(others[0]);
        return Message.Join(
        [
            .. replaced.Select(member => Step(Effect.RenamesData, $"On {member}, if its host still exists:", MoveDataAside(member))),
            Step(
                Effect.ChangesCluster, $"On {others[0]}:",
                [
                    .. replaced.Select(member => $"{etcdctl} member remove {IdOf(member)}"),
                    $"{etcdctl} member add {Word(joining.Name)} --peer-urls {Word(PeerUrlsOf(joining))}",
                ]),
            Step(
                Effect.RestartsEtcd,
                $"On {joining}, put the printed initial cluster and the state \"existing\" in etcd's settings, and then run:",
                "systemctl daemon-reload", Systemctl("start", joining)),
        ]);
    }

    // The new token keeps a member that misses the restore from joining the restored cluster.
    private Message Restore(RestoreRequest request)
    {
        EtcdTopology restored = Topology with
        {
            Members = request.RestoredMembers(Topology),
            InitialClusterToken = $"restored-{facts.ClusterId}",
            ClusterId = null,
        };
        EtcdMember[] members = [.. restored.Members.Where(request.IsTarget)];
        string source = request.Survivor is { } survivor
            ? $"member/snap/db from the data directory of {survivor}"
            : request.SnapshotPath ?? "the snapshot";
        long bump = RestoreRevisions.After(0, facts.Now).First;
        string tool = IsEtcdBefore(Topology, new(3, 5)) ? ShellSteps.Etcdctl(Topology) : "etcdutl";
        bool canBump = RestoreRule.CanBumpRevision(EtcdImage.For(Topology));
        string options = $"--initial-cluster {Word(restored.InitialCluster())} --initial-cluster-token {restored.InitialClusterToken}"
            + (canBump ? $" --bump-revision {bump} --mark-compacted" : "") + (request.Survivor is null ? "" : " --skip-hash-check");
        IEnumerable<Message> warnings =
            from member in Topology.Members
            let state = RestoreRule.StateOf(facts, member)
            where state != UnreachableState.Gone
            select (Message)RestoreRule.LostMemberWarning(Topology, member, state);
        return Message.Join(
        [
            .. warnings,
            "Stop all API servers.",
            OnAll(Effect.StopsEtcd, "Then run", request.Targets, "stop"),
            $"Copy {source} to {Snapshot} on {string.Join(", ", members.AsEnumerable())}.",
            .. members.Select(member => Step(Effect.RenamesData, $"On {member}:", $"sh -ec {Quote(RestoreScript(member))}")),
            OnAll(Effect.RestartsEtcd, "Only if that has succeeded on each of these hosts, run", members, "start --no-block"),
            .. members.Select(member => VerifyRestore(member, EtcdIds.ClusterId(restored))),
            $"Only if each check prints OK, start the API servers, delete {Snapshot}, and refresh the topology with "
                + "Import-EtcdCluster <topology file> -Refresh."
                + (canBump ? "" : " This etcd version cannot raise the revision, so also restart all kubelets and controllers."),
        ]);

        // One script, so that the old data stays in place if the restore fails.
        string RestoreScript(EtcdMember member)
        {
            DataPaths paths = PathsOf(member);
            string built = PathWord(paths.Directory) + "/restored";
            List<string> commands =
            [
                $"{tool} snapshot restore {Snapshot} --data-dir {built} --name {Word(member.Name)} "
                    + $"--initial-advertise-peer-urls {Word(member.PeerUrl(Topology))} {options}",
                .. RenameData(paths),
                $"mv -T {built}/member {PathWord(paths.Member)}",
            ];
            if (paths.HasOwnLog)
            {
                commands.Add($"mv -T {PathWord(paths.Member)}/wal {PathWord(paths.Log)}");
            }

            return string.Join("; ", [.. commands, $"rmdir {built}", ChangeOwner(paths)]);
        }
    }

    // etcd reads its cluster ID from the write-ahead log, so a member that has started on other data or an old log has another one.
    private Message VerifyRestore(EtcdMember member, ulong clusterId) => Step(
        Effect.Reads, $"Check the result on {member}:",
        Shell(
            $"for try in $(seq 20); do {Etcdctl(member)} member list -w fields | grep -q \"ClusterID.* {clusterId}$\" "
                + "&& echo \"OK: etcd serves the restored data.\" && exit; sleep 2; done; "
                + "echo \"FAILED: etcd does not serve the restored data.\"; exit 1"));
}
