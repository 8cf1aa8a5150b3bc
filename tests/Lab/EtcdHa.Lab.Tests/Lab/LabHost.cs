using System.Text;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>A lab host. Tests inspect and change it with the OpenSSH client, independently of the code under test.</summary>
internal sealed record LabHost(string Name, string Address)
{
    // Every path that an installation may write, with its owner, mode, time and hash.
    private const string FingerprintScript = """
        set -- /etc/kubernetes /etc/systemd/system /usr/lib/systemd/system/kubelet.service.d /home
        ! command -v crictl >/dev/null || crictl images
        ls -d /etc/control-plane 2>/dev/null || :
        find "$@" -printf '%p %y %m %u:%g %T@ %l\n' | sort
        find "$@" -type f -print0 | sort -z | xargs -0 sha256sum
        """;

    // A pod's uid is that of the manifest it was started with (host/usr/lib/etcdha-lab/static-pods.sh).
    private const string SettleScript = """
        manifest=/etc/kubernetes/manifests/etcd.yaml
        settled() {
            wanted=$({ echo "$(hostname | tr A-Z a-z) $manifest"; sed -e '/^ *#/d' -e '/^ *$/d' "$manifest"; } | md5sum | cut -c1-32)
            [ "$wanted" = "$(cat /run/kubelet-standin/pods/kube-system_etcd/uid 2>&1)" ] &&
                curl -sS --max-time 5 http://127.0.0.1:2381/health 2>&1 | grep -q '"health":"true"'
        }
        for try in $(seq 300); do
            if settled; then exit 0; fi
            sleep 0.2
        done
        echo 'etcd is not healthy with its manifest' >&2
        exit 1
        """;

    /// <summary>The same host with a new SSH login for each script. Otherwise all scripts share one connection, because a login costs a
    /// quarter of a second of CPU time.</summary>
    public LabHost WithNewLogins => this with { SharesConnection = false };

    private bool SharesConnection { get; init; } = true;

    // The lab script closes the connection when the host goes down (close_shared_ssh in lab.d/hosts.sh).
    private string[] Sharing => SharesConnection
        ? ["-o", "ControlMaster=auto", "-o", "ControlPersist=120", "-o", $"ControlPath={LabEnvironment.State}/ssh-{Name}"]
        : [];

    /// <summary>Runs a script as root, requires success, and returns its output without the final newline.</summary>
    public string Root(string script, int timeoutSec = 60) => TryRoot(script, timeoutSec).RequireSuccess().Output.TrimEnd('\n');

    /// <summary>Runs a script as root.</summary>
    public ProgramResult TryRoot(string script, int timeoutSec = 60) => LocalProgram.Run(
        "ssh",
        ["-F", LabEnvironment.SshConfig, "-o", "ConnectTimeout=20", .. Sharing, Name, "sudo -n sh -eu -s"],
        script + "\n",
        TimeSpan.FromSeconds(timeoutSec));

    /// <summary>Whether a new SSH login succeeds.</summary>
    public bool AcceptsLogin(int timeoutSec)
        => LocalProgram.Run(
            "ssh", ["-F", LabEnvironment.SshConfig, "-o", $"ConnectTimeout={timeoutSec}", Name, "true"],
            null, TimeSpan.FromMinutes(1)).ExitCode == 0;

    /// <summary>
    /// Waits until the kubelet runs the current manifest and etcd is healthy. The kubelet notices a changed file with a delay.
    /// </summary>
    public void Settle() => Root(SettleScript, timeoutSec: 180);

    /// <summary>Every file and directory that an installation may change, as text to compare.</summary>
    public string Fingerprint() => Root(FingerprintScript);

    public string ImageId(string image) => Root($"crictl inspecti --output table {image} | sed -n 's/^ID: //p'");

    /// <summary>SHA-256 of a file, lower-case hex.</summary>
    public string Sha256(string path) => Root($"sha256sum < '{path}'")[..64];

    /// <summary>Writes a file as root, with mode 0600 for a key and 0644 otherwise.</summary>
    public void Write(string path, string content)
    {
        InjectedFault.WasAnyUndone = true;
        Root($"base64 -d > '{path}' <<'END'\n{Convert.ToBase64String(Encoding.UTF8.GetBytes(content))}\nEND\n"
            + $"chmod {(path.EndsWith(".key", StringComparison.Ordinal) ? "0600" : "0644")} '{path}'");
    }

    /// <summary>The process IDs and start times of the kubelet and etcd.</summary>
    public string Processes() => Root("""
        for pid in $(systemctl show -p MainPID --value kubelet) $(pgrep -x etcd); do
            printf '%s %s\n' "$(cat "/proc/$pid/comm")" "$pid:$(cut -d' ' -f22 "/proc/$pid/stat")"
        done
        """);

    /// <summary>Injects a fault with a script. Disposing the result runs the undo script.</summary>
    public IDisposable Inject(string script, string undo)
    {
        var fault = new InjectedFault(() => Root(undo));
        try
        {
            Root(script);
            return fault;
        }
        catch
        {
            fault.Dispose();
            throw;
        }
    }

    public override string ToString() => Name;
}

/// <summary>An injected fault. Disposing it undoes the fault.</summary>
internal sealed class InjectedFault(Action undo) : IDisposable
{
    /// <summary>True after a fault was undone, which may restart etcd a moment later.</summary>
    public static bool WasAnyUndone { get; set; }

    public void Dispose()
    {
        WasAnyUndone = true;
        undo();
    }
}
