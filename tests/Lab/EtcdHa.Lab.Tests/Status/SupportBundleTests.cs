using System.IO.Compression;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

[Collection<OwnCluster>]
public sealed class SupportBundleTests(OwnClusters clusters)
{
    private const string DropIn = "/etc/systemd/system/kubelet.service.d/90-secret.conf";

    [LabFact]
    public void A_marker_in_each_kind_of_secret_is_on_the_hosts_but_not_in_the_bundle()
    {
        using OperatorFolder folder = OperatorFolder.Create(clusters.Reset(), imageTag: HandBuiltCluster.OldVersion + "-0");
        folder.StartAsInGuide();
        IReadOnlyList<LabHost> hosts = LabEnvironment.Hosts();
        PlantInRequests(hosts[0]);
        using IDisposable unit = PlantInKubelet(hosts[1]);
        PlantInCrashingManifest(hosts[2]);
        File.AppendAllText(folder.TopologyFile, """
            extraArgs:
              discovery-proxy: http://user:MARKER-topology-url@proxy.example
            extraEnvs:
              - name: SITE
                value: MARKER-topology-variable

            """);
        string password = File.ReadAllText(Environment.GetEnvironmentVariable("ETCDHA_LAB_OPERATOR_PASSWORD_FILE")!).Trim();
        string topology = File.ReadAllText(folder.TopologyFile);
        File.WriteAllText(folder.TopologyFile, topology.Replace("ubuntu", "operator", StringComparison.Ordinal));

        folder.Succeed("""
            $sudo = ConvertTo-SecureString (Get-Content $env:ETCDHA_LAB_OPERATOR_PASSWORD_FILE) -AsPlainText
            T | Get-EtcdCluster -Detailed -SudoPassword $sudo | Export-EtcdStatus -Format SupportBundle -Path ./a.zip -SudoPassword $sudo
            """);

        Dictionary<string, string> files = Unzip(folder.Path + "/a.zip");
        string[] secrets = [.. Secrets.OfKeys(folder.Staging), .. Secrets.OfPassword(password)];
        Assert.All(files, file => Assert.Empty(Regex.Matches(file.Value, ".{0,80}MARKER-[a-z-]+").Select(match => match.Value)));
        Assert.All(files, file => Secrets.RequireAbsent(file.Key, file.Value, secrets));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(folder.Path + "/a.zip"));
        Wording.Mentions(files["members/infra0/etcd.log"], "planted-key", "apply request took too long", "invalid auth token");
        Wording.Mentions(files["members/infra0/etcd.yaml"], "--name=infra0", "ETCD_SITE");
        Wording.Mentions(files["members/infra0/journal.json"], "Copy-EtcdMemberFiles");
        Wording.Mentions(files["members/infra1/kubelet.log"], "start failed");
        Wording.Mentions(files["members/infra1/kubelet.service"], DropIn);
        Wording.Mentions(files["status.txt"], "etcd's log", "(redacted)");
        string logged = string.Concat(hosts.Select(host => host.Root("cat /var/log/pods/*/etcd/*.log; journalctl -q -u kubelet")));
        Wording.Mentions(
            logged, "MARKER-value", "MARKER-compare", "MARKER-token", "MARKER-variable", "MARKER-finding", "MARKER-url", "MARKER-kubelet");
    }

    internal static Dictionary<string, string> Unzip(string path)
    {
        using ZipArchive zip = ZipFile.OpenRead(path);
        return zip.Entries.ToDictionary(
            entry => entry.FullName,
            entry =>
            {
                using var reader = new StreamReader(entry.Open());
                return reader.ReadToEnd();
            });
    }

    // With these flags, etcd logs every request.
    private static void PlantInRequests(LabHost host)
    {
        Edit(host, "--log-level=debug\\n    - --experimental-warning-apply-duration=1ns\\n    - --discovery-proxy=http://u:MARKER-url@a");
        host.Root("until grep -qs MARKER-url /var/log/pods/*/etcd/*.log; do sleep 0.2; done");
        host.Settle();
        host.Ctl($$"""
            ctl put planted-key 'a "quoted" MARKER-value'
            printf 'value("planted-key") = "MARKER-compare"\n\nput a MARKER-success\n\nput a MARKER-failure\n\n' | ctl txn
            ctl put large "$(seq -s ' MARKER-large' 5000)"
            ctl user add root:MARKER-password
            ctl user grant-role root root
            ctl auth enable
            ctl --user root:MARKER-password get a
            ctl --user root:MARKER-wrong get a || :
            printf '\0\0\0\0\3\n\1a' | curl -s --http2 --cacert $pki/ca.crt --cert $pki/peer.crt --key $pki/peer.key --data-binary @- \
                -H 'content-type: application/grpc' -H 'token: MARKER-token.1' https://{{host.Address}}:2379/etcdserverpb.KV/Range
            ctl --user root:MARKER-password auth disable
            """);
    }

    // The lines are those of a real kubelet, which prints a container that it cannot start.
    private static IDisposable PlantInKubelet(LabHost host) => host.Inject(
        $$"""
        cat > /run/planted <<'END'
        E1230 01:02:03.000004 7 a.go:1] &Container{Env:[]EnvVar{EnvVar{Name:A,Value:MARKER-kubelet,ValueFrom:nil,},},} start failed
        E1230 01:02:03.000004 7 a.go:1] "PullImage failed" err="proxyconnect http://user:MARKER-proxy@proxy.example: refused"
        END
        printf '%s\n' '[Service]' 'Environment="site=MARKER-unit"' 'ExecStartPre=/bin/sh -c "cat /run/planted; sleep 0.2"' > {{DropIn}}
        systemctl daemon-reload; systemctl restart kubelet
        """,
        $"rm -f {DropIn} /run/planted; systemctl daemon-reload");

    // etcd quotes the invalid URL in its last error, which the diagnosis then quotes.
    private static void PlantInCrashingManifest(LabHost host)
    {
        Edit(host, "--discovery-password=MARKER-flag # MARKER-comment");
        host.Root($"""
            sed -i 's,^    - etcd$,&\n    - --listen-metrics-urls=ftp://u:MARKER-finding@a:1,' {MemberData.Manifest}
            until grep -qs MARKER-finding /var/log/pods/*/etcd/*.log; do sleep 0.2; done
            """);
    }

    private static void Edit(LabHost host, string flags) => host.Root($"""
        sed -i -e 's,^    - etcd$,&\n    - {flags},' \
            -e 's,^    image:,    env:\n    - name: ETCD_SITE\n      value: a MARKER-variable\n&,' {MemberData.Manifest}
        """);
}
