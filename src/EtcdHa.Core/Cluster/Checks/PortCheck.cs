using System.Globalization;
using System.Net;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.PrintedCommands;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;
using static EtcdHa.Core.Cluster.Checks.CheckResult;

namespace EtcdHa.Core.Cluster.Checks;

/// <summary>Checks that etcd's ports are free or used by this member's own etcd, and that no other etcd is running on the host.</summary>
internal sealed class PortCheck : IApiServerCheck
{
    public bool RunsInCauseSearch(HostKind kind, bool isSuspect) => true;

    public HostQuery Query(CheckSubject subject) => new(Script(subject.Topology.DataDir, Desired(subject).Select(w => w.Key.Port)))
    {
        Needs = subject.Kind.HasStaticPod ? [HostEtcd.ManifestQuery] : [HostEtcd.ManifestQuery, EtcdProcess.Query(subject.Topology)],
    };

    public HostQuery QueryForApiServer(int port) => new(Script(ProcessScan.KubernetesFolder, [port]));

    public IEnumerable<CheckResult> EvaluateForApiServer(int port, HostAnswer answer)
    {
        Listener[] listeners =
        [
            .. from fields in answer.Rows("process", 3)
               let text = $"{fields[2]} (process {fields[0]}{(fields[1].Length == 0 ? "" : ", " + fields[1])})"
               select new Listener(IdOf(fields[0]), text, IsEtcd: false, IsOwn: fields[2] == StaticPodKind.ApiServer.Name, fields[1]),
        ];
        ListeningSocket? socket = ListeningSocket.Read(answer).FirstOrDefault(one => one.Port == port);
        return [CheckPort("the API server", "the API server", ("secure", port), socket, listeners)];
    }

    public IEnumerable<CheckResult> Evaluate(CheckSubject subject, HostAnswer answer)
    {
        if (answer.Value("sockets") is null)
        {
            return [Unknown(EtcdHostCheckKind.Port, "its listening ports")];
        }

        Listener[] listeners = [.. Listeners(subject, answer)];

        // Ignore the sockets of processes that have already exited, such as a crash-looping etcd.
        ListeningSocket[] sockets =
            [.. ListeningSocket.Read(answer).Where(s => s.ProcessId is not { } id || Array.Exists(listeners, l => l.Id == id))];
        string others = string.Join(", ", listeners.Where(l => l is { IsEtcd: true, IsOwn: false }).Select(l => l.Text));
        return
        [
            .. Desired(subject).Select(desired => CheckPort(
                "the member", $"{subject.Member.Name}'s own etcd", desired.Key,
                Array.Find(sockets, s => desired.Any(w => s.ConflictsWith(IPAddress.Parse(w.Host), w.Port))), listeners)),
            others.Length == 0 ? Pass(EtcdHostCheckKind.OtherEtcd, "no other etcd instance is listening on the host")
                : Warn(
                    EtcdHostCheckKind.OtherEtcd, "another etcd instance is listening on the host: " + others,
                    "If the other etcd instance is not needed, stop it and disable its systemd unit. "
                        + "Both instances share the disk, and clients may connect to the wrong one."),
        ];
    }

    private static string Script(string dataDirectory, IEnumerable<int> ports) => ProcessScan.Functions
        + $"data={PosixShell.Quote(dataDirectory)} ports={PosixShell.Quote(string.Join('|', ports.Distinct()))}\n"
        + ShellScript.Load("ports.sh");

    // One port can have several addresses, as the metrics port may.
    private static IEnumerable<IGrouping<(string Use, int Port), MemberListener>> Desired(CheckSubject subject)
        => MemberListener.Of(subject.Member, subject.Topology).GroupBy(l => (l.Use, l.Port));

    // The member's own etcd has the member's name and data directory on its command line, counts in the scan of processes, and runs
    // as root or as the owner of that directory.
    private static IEnumerable<Listener> Listeners(CheckSubject subject, HostAnswer answer)
    {
        ILookup<string, string[]> etcds = answer.Rows("etcd", 3).ToLookup(f => f[0]);
        PodVolumes? volumes = answer.Of(HostEtcd.ManifestQuery) is { } manifest ? ObservedPod.Read(manifest)?.Volumes : null;
        foreach (string[] fields in answer.Rows("process", 3))
        {
            string? FieldOf(string what) => etcds[fields[0]].LastOrDefault(f => f[1] == what)?[2];
            string id = fields[0];
            string unit = fields[1];
            string program = fields[2];
            string? user = FieldOf("user");
            string? name = FieldOf("name");
            string? data = FieldOf("data-dir");
            if (data is not null)
            {
                data = volumes?.HostPath(data) ?? data;
            }

            bool isEtcd = program == "etcd";
            bool hasMemberSettings = name == subject.Member.Name && data == subject.Topology.DataDir;
            string text = $"{program} (process {id}{(user is null ? "" : ", user " + user)}{(unit.Length == 0 ? "" : ", " + unit)}"
                + (isEtcd ? $", name {name ?? "default"}, data in {data ?? "an unknown directory"})" : ")");
            int processId = IdOf(id);

            // A service can have its settings in variables or in a file.
            bool isOwnService = !subject.Kind.HasStaticPod
                && answer.Of(EtcdProcess.Query(subject.Topology)).Any(p => p.Id == processId && p.IsOf(subject.Topology, subject.Member));
            yield return new(processId, text, isEtcd, IsOwn: isOwnService || (isEtcd && user is null && hasMemberSettings), unit);
        }
    }

    private static int IdOf(string text) => int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int id) ? id : 0;

    private static CheckResult CheckPort(
        string owner, string ownProcess, (string Use, int Port) desired, ListeningSocket? socket, Listener[] listeners)
    {
        const EtcdHostCheckKind Kind = EtcdHostCheckKind.Port;
        string target = desired.Port.ToString(CultureInfo.InvariantCulture);
        string port = $"the {desired.Use} port {target}";
        string another = $"assign a different {desired.Use} port to {owner}.";
        Listener? holder = socket?.ProcessId is { } id ? Array.Find(listeners, l => l.Id == id) : null;
        CheckResult result = holder switch
        {
            null when socket is null => Pass(Kind, $"{port} is free"),
            null => Error(
                Kind, $"{port} is in use by an unknown process",
                $"Run 'ss -ltnp' (package iproute2) to find the process that uses the port. Stop that process, or {another}"),
            { IsOwn: true } => Pass(Kind, $"{port} is in use by {ownProcess}, process {holder.Id}"),
            _ => Error(
                Kind, $"{port} is in use by {(holder.IsEtcd ? "another etcd: " : "")}{holder.Text}",
                $"Stop the process that uses the port (and any service that starts that process), or {another}") with
            {
                Commands = ShellSteps.Sudo(Effect.ChangesHost, holder.StopCommand),
            },
        };
        return result with { Target = target, Value = holder?.Id };
    }

    private sealed record Listener(int Id, string Text, bool IsEtcd, bool IsOwn, string Unit)
    {
        // These services only start other programs, and must keep running.
        private static readonly string[] Launchers = ["ssh", "cron", "user@", "kubelet", "containerd", "docker", "crio", "rc-local"];

        public string StopCommand => IsOwnService ? $"systemctl disable --now -- {PosixShell.Word(Unit)}" : $"kill {Id}";

        private bool IsOwnService
            => Unit.EndsWith(".service", StringComparison.Ordinal) && !Launchers.Any(n => Unit.StartsWith(n, StringComparison.Ordinal));
    }
}
