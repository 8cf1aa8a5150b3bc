namespace EtcdHa.Lab.Tests.Lab;

/// <summary>One of the lab's hosts, looked at and tampered with by OpenSSH's own client, so not through the code under test.</summary>
internal sealed record LabHost(string Name, string Address)
{
    // Everything the procedure may write, with owner, mode and time; contents by hash.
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

    /// <summary>Runs a script as root and expects it to succeed.</summary>
    /// <returns>What it printed, without the last line end.</returns>
    public string Root(string script, int timeoutSec = 60) => TryRoot(script, timeoutSec).RequireSuccess().Output.TrimEnd('\n');

    /// <summary>Runs a script as root.</summary>
    public ProgramResult TryRoot(string script, int timeoutSec = 60) => LocalProgram.Run(
        "ssh", ["-F", LabEnvironment.SshConfig, "-o", "ConnectTimeout=20", .. Sharing, Name, "sudo -n sh -eu -s"], script + "\n", TimeSpan.FromSeconds(timeoutSec));

    /// <summary>Whether a new SSH login succeeds.</summary>
    public bool AcceptsLogin(int timeoutSec) => LocalProgram.Run(
        "ssh", ["-F", LabEnvironment.SshConfig, "-o", $"ConnectTimeout={timeoutSec}", Name, "true"], null, TimeSpan.FromMinutes(1)).ExitCode == 0;

    /// <summary>Waits until the kubelet has done what the manifest says, and etcd serves: it takes a moment to see a changed file.</summary>
    public void Settle() => Root(SettleScript, timeoutSec: 180);

    /// <summary>Every file and directory the procedure may touch, as text to compare.</summary>
    public string Fingerprint() => Root(FingerprintScript);

    /// <summary>SHA-256 of a file, lower-case hex.</summary>
    public string Sha256(string path) => Root($"sha256sum < '{path}'")[..64];

    /// <summary>Writes a file with owner root and the mode its name asks for.</summary>
    public void Write(string path, string content)
    {
        PlantedFault.WasAnyUndone = true;
        Root($"base64 -d > '{path}' <<'END'\n{Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(content))}\nEND\n"
            + $"chmod {(path.EndsWith(".key", StringComparison.Ordinal) ? "0600" : "0644")} '{path}'");
    }

    /// <summary>When the kubelet's and etcd's processes were started, and by which number they go.</summary>
    public string Processes() => Root("""
        for pid in $(systemctl show -p MainPID --value kubelet) $(pgrep -x etcd); do
            printf '%s %s\n' "$(cat "/proc/$pid/comm")" "$pid:$(cut -d' ' -f22 "/proc/$pid/stat")"
        done
        """);

    /// <summary>Tampers with the host; disposing undoes it.</summary>
    public IDisposable Plant(string script, string undo)
    {
        var fault = new PlantedFault(() => Root(undo));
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

    /// <summary>The host's name.</summary>
    public override string ToString() => Name;
}

/// <summary>Something to be undone.</summary>
internal sealed class PlantedFault(Action undo) : IDisposable
{
    /// <summary>True when something was put back, which may restart an etcd a moment later.</summary>
    public static bool WasAnyUndone { get; set; }

    public void Dispose()
    {
        WasAnyUndone = true;
        undo();
    }
}
