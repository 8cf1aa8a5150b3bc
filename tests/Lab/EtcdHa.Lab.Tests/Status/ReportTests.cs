using System.Globalization;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Xml;
using System.Xml.Linq;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests;

/// <summary>The HTML report of the real cluster, compared with what OpenSSH, the certificate files and etcdctl show.</summary>
public sealed class ReportTests(LabCluster cluster) : LabTest(cluster)
{
    [LabFact]
    public void The_report_matches_the_state_of_the_hosts_and_etcd()
    {
        (EtcdClusterStatus status, XElement page, _) = Report("truth", "$topology");

        Assert.Equal((EtcdClusterState.Ok, ""), (status.State, status.Reason));
        Assert.Equal(["✓ Ok", "✓ None", "✓ All 49 valid"], Tiles(page).Take(3));
        Assert.Equal(Cluster.Topology.InitialClusterToken, Row(page, "topology", "Initial cluster token")[1][0]);
        foreach (LabHost host in Hosts)
        {
            JsonElement etcd =
                Etcdctl.Json(host, Cluster.Topology, $"https://{host.Address}:2379", "endpoint status")[0].GetProperty("Status");
            JsonElement header = etcd.GetProperty("header");
            string[][] ids = Row(page, "identities", host.Name);
            Assert.Equal(
                [Hex(header.GetProperty("member_id")), "at bootstrap", Hex(header.GetProperty("cluster_id"))], ids[2..].Select(c => c[0]));
            Assert.Equal(Row(page, "topology", "Cluster ID at bootstrap")[1][0], ids[4][0]);

            string[][] health = Row(page, "health", host.Name);
            Assert.Equal(etcd.GetProperty("version").GetString(), health[3][0]);
            Assert.Equal(etcd.GetProperty("raftTerm").GetRawText(), health[4][0]);
            Assert.InRange(ulong.Parse(health[5][0], null), 1UL, etcd.GetProperty("raftIndex").GetUInt64());

            string[][] details = Row(page, "hosts", host.Name);
            Assert.Equal((host.Root("uname -n"), host.Root("uname -r")), (details[1][1], details[1][^1]));
            Assert.Equal([host.Root("kubelet --version").Split(' ')[1], "active (running)"], details[2]);
            Assert.Equal(host.ImageId(details[4][0]), details[4][1]);

            string[][][] files = Files(page, host.Name);
            Assert.Equal(host.Name == "infra0" ? 17 : 16, files.Length);
            string paths = string.Join(' ', files.Select(f => $"'{f[0][0]}'"));
            string[] there = host.Root(
                $"for p in {paths}; do echo $(stat -c '%n %U:%G 0%a' \"$p\") $([ -d \"$p\" ] || sha256sum < \"$p\" | cut -c1-64); done")
                .Split('\n');
            Assert.Equal(there, files.Select(f => string.Join(' ', f[..4].Select(cell => cell[0])).TrimEnd('–', ' ')));
        }
    }

    [LabFact]
    public void Every_certificate_is_listed_with_its_serial_number_subject_and_expiry()
    {
        (EtcdClusterStatus status, XElement page, _) = Report("certificates", "$topology");
        (string Group, string[][] Cells)[] rows =
        [
            .. Section(page, "certificates").Descendants("tbody")
                .SelectMany(group => group.Elements().Skip(1).Select(row => (group.Elements().First().Value, Cells(row)))),
        ];

        Assert.Equal(13, rows.Length);
        Assert.Equal(["etcd/ca", "on infra0, infra1, infra2"], rows[0].Cells[0]);
        Assert.All(rows, row =>
        {
            string file = Path.Combine(Cluster.Staging, row.Group == "CA" ? "" : row.Group, "pki", row.Cells[0][0] + ".crt");
            using X509Certificate2 certificate = X509Certificate2.CreateFromPem(File.ReadAllText(file));
            Assert.Equal(certificate.Subject, row.Cells[1][0]);
            Assert.Equal(Convert.ToHexString(SHA256.HashData(certificate.RawData)), row.Cells[1][^1], ignoreCase: true);
            Assert.Equal(certificate.SerialNumber, row.Cells[2][0], ignoreCase: true);
            Assert.Equal($"{certificate.NotAfter.ToUniversalTime():yyyy-MM-dd}", row.Cells[4][0]);
        });
        Assert.Equal($"✓ {rows.Min(row => row.Cells[4][0])}", Tiles(page)[3]);
        Assert.Equal($"✓ {status.CertificateNotAfter:yyyy-MM-dd}", Tiles(page)[3]);
    }

    [LabFact]
    public void No_secret_appears_in_the_report_or_in_any_stream()
    {
        (_, XElement page, ScriptResult result) = Report("secrets", "$topology");
        string json = File.ReadAllText(Path.Combine(Cluster.Folder, "secrets.json"));
        string said = page + json + string.Join('\n', result.Verbose.Concat(result.Debug).Concat(result.Warnings));
        IReadOnlyList<string> secrets = [.. Secrets.OfKeys(Cluster.Folder), .. Secrets.OfFile(LabEnvironment.Key)];

        Assert.True(secrets.Count >= 13 * 5, $"{secrets.Count} parts of keys");
        Secrets.RequireAbsent("the report", said, secrets);
    }

    [LabFact]
    public void Drift_is_reported_and_nothing_is_changed()
    {
        const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";
        Session.Set("changed", Cluster.Topology with { ExtraArgs = [new EtcdNameValue("quota-backend-bytes", "4294967296")] });
        string[] before = [.. Hosts.Select(h => h.Fingerprint())];
        string staging = WorkstationFiles.Fingerprint(Cluster.Staging);

        (EtcdClusterStatus status, XElement page, _) = Report("changed", "$changed");

        IEnumerable<string[][]> steps = Section(page, "plan").Elements("table").Last().Element("tbody")!.Elements().Select(Cells);
        Assert.Equal(3, steps.Count(step => step[2][1] == Manifest && step[3][0] == "content differs"));
        Assert.Equal("! Degraded", Tiles(page)[0]);
        Assert.All(Hosts, host => Assert.Contains(Files(page, host.Name), f => f[0][0] == Manifest && f[4][0] == "✗ invalid"));
        Assert.Contains(
            status.Findings, f => f.Id == EtcdFindingId.ChangesPending && f.Actions.Any(a => a.Cmdlet == "Install-EtcdCluster"));
        Assert.Equal(before, Hosts.Select(h => h.Fingerprint()));
        Assert.Equal(staging, WorkstationFiles.Fingerprint(Cluster.Staging));
    }

    [LabFact]
    public void A_frozen_member_and_an_unreachable_host_are_reported_with_the_healthy_members()
    {
        using IDisposable frozen = Hosts[1].Inject(
            "systemctl kill -s STOP kubelet; kill -STOP $(pidof etcd)", "kill -CONT $(pidof etcd); systemctl kill -s CONT kubelet");

        // If the frozen member was the leader, no member is healthy until the others have elected a new one.
        Assert.Equal([true], Run<bool>("$topology | Test-EtcdClusterHealth -StagingPath $staging -Member infra0, infra2 -Wait -Quiet"));
        EtcdMember unknown = Cluster.Topology.Members[2] with { Ssh = new EtcdSshTarget($"nobody@{Hosts[2].Address}") };
        Session.Set("broken", Cluster.Topology with { Members = [.. Cluster.Topology.Members.Take(2), unknown] });

        (EtcdClusterStatus status, XElement page, _) = Report("broken", "$broken");

        Assert.Equal("✗ AtRisk", Tiles(page)[0]);
        Assert.Matches("(?s)2 of 3 voters healthy.*on 2 of 3 hosts", Section(page, "summary").Value);
        Assert.Equal("✗ not inspected", Row(page, "hosts", "infra2")[1][1]);
        Assert.Equal(
            ["infra1", "infra2"],
            status.Findings.Where(f => f.Id is EtcdFindingId.MemberDown or EtcdFindingId.MemberUnreachable or EtcdFindingId.CheckFailed)
                .SelectMany(f => f.Members).Distinct().Order());
    }

    private (EtcdClusterStatus Status, XElement Page, ScriptResult Result) Report(string name, string topology)
    {
        string path = Path.Combine(Cluster.Folder, name);
        ScriptResult result = Run($"""
            ($status = {topology} | Get-EtcdCluster -Detailed -StagingPath $staging -Verbose -Debug)
            $status | Export-EtcdStatus -Format Html -Path '{path}.html' -Force
            $status | Export-EtcdStatus -Format Json -Path '{path}.json'
            """).RequireNoErrors();
        using var reader = XmlReader.Create(path + ".html", new() { DtdProcessing = DtdProcessing.Ignore });
        return (result.As<EtcdClusterStatus>().Single(), XElement.Load(reader), result);
    }

    private static XElement Section(XElement page, string id) => page.Descendants("section").Single(s => (string?)s.Attribute("id") == id);

    private static string[] Tiles(XElement page)
        => [.. page.Descendants("p").Where(p => (string?)p.Attribute("class") == "value").Select(p => p.Value)];

    private static string[][] Row(XElement page, string section, string name)
        => Section(page, section).Descendants("tr").Select(Cells).Single(cells => cells[0][0] == name);

    private static string[][][] Files(XElement page, string member) =>
    [
        .. Section(page, "files").Elements("table").Single(table => table.Descendants("th").First().Value == member)
            .Element("tbody")!.Elements().Select(Cells),
    ];

    // Returns the lines of each cell of a row.
    private static string[][] Cells(XElement row) =>
    [
        .. row.Elements().Select(cell => cell.Nodes().Where(node => node is not XElement { Name.LocalName: "br" })
            .Select(node => node is XElement element ? element.Value : ((XText)node).Value).ToArray()),
    ];

    private static string Hex(JsonElement id) => id.GetUInt64().ToString("x", CultureInfo.InvariantCulture);
}
