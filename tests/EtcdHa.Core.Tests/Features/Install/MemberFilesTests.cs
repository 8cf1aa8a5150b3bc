using System.Security.Cryptography;
using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Tests.Documents.Pki;
using EtcdHa.Core.Tests.Host;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Tests.Features.Install;

/// <summary>Copies a member's files to a test host, and checks them with the host's shell and openssl.</summary>
[Integration]
public sealed class MemberFilesTests
{
    private const string Pki = "/etc/kubernetes/pki/";
    private const string Config = "configuration\n";

    private static readonly EtcdTopology Cluster = Make.Topology();
    private static readonly EtcdMember Member = Cluster.Members[0];
    private static readonly PemWithKey Ca = Make.Ca();
    private static readonly IReadOnlyList<StagedFile> Staged = MakeSet();

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task A_copied_set_passes_every_check_and_a_second_copy_touches_nothing(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);

        EtcdMemberFiles first = await CopyAsync(host);
        string before = host.Snapshot();
        EtcdMemberFiles second = await CopyAsync(host);
        IReadOnlyList<EtcdFileCheck> rows = await CheckAsync(host);

        Assert.Equal((EtcdChange.Created, EtcdChange.Unchanged), (first.Status, second.Status));
        Assert.Equal(before, host.Snapshot());
        Assert.All(rows, r => Assert.Empty(r.Findings));
        Assert.All(rows, r => Assert.True(r is { Passed: true, IsExpected: true }));
        Assert.Equal(
            [
                Path.Combine(host.HomeOfUser, "kubeadmcfg.yaml"), "/etc/kubernetes/pki", Pki + "etcd",
                .. KubeadmCertificates.FilesOf(true).Select(n => Pki + n),
            ],
            rows.Select(r => r.Path));
        Assert.Equal(Make.Now.AddYears(1).Date, rows.Single(r => r.Path == Pki + "etcd/server.crt").NotAfter!.Value.Date);
    }

    [Fact]
    public async Task No_private_key_leaves_the_host()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        int copied = host.Traffic.Count;

        await CheckAsync(host);
        await CheckAsync(host, Expected() with { Keys = new Dictionary<string, StagedKey>() });

        string[] secrets = [.. Staged.Where(f => StagedFile.IsKeyPath(f.RelativePath)).SelectMany(Encodings)];
        foreach ((string command, byte[] input, SshExecResult? result) in host.Traffic)
        {
            string answer = Encoding.Latin1.GetString(result!.Output.Span) + Encoding.Latin1.GetString(result.ErrorOutput.Span);
            Assert.All(secrets, s => Assert.DoesNotContain(s, command + answer, StringComparison.Ordinal));
            Assert.DoesNotContain("PRIVATE KEY", answer, StringComparison.Ordinal);
        }

        Assert.All(
            host.Traffic.Skip(copied),
            t => Assert.All(secrets, s => Assert.DoesNotContain(s, Encoding.ASCII.GetString(t.Input), StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("etcd/server.key", "absent")]
    [InlineData("etcd/server.crt", "absent")]
    [InlineData("etcd/server.key", "chmod 644")]
    [InlineData("etcd/peer.crt", "chown 1000:1000")]
    [InlineData("etcd/peer.crt", "empty")]
    [InlineData("etcd/ca.key", "key of etcd/peer")]
    [InlineData("etcd/server.key", "key of etcd/peer")]
    [InlineData("etcd/server.key", "junk")]
    public async Task A_single_file_fault_is_reported_in_the_row_of_that_file(string name, string fault)
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        Break(host, name, fault);

        EtcdFileCheck row = (await CheckAsync(host)).Single(r => r.Path == Pki + name);

        Assert.False(row.Passed);
        Wording.Approve(row.Findings);
        Assert.Equal(fault == "absent", row.Mode is null);
    }

    [Fact]
    public async Task A_key_beside_an_absent_certificate_is_not_compared()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        Break(host, "etcd/server.crt", "absent");

        EtcdFileCheck row = (await CheckAsync(host)).Single(r => r.Path == Pki + "etcd/server.key");

        Wording.Approve(row.Findings);
    }

    [Fact]
    public async Task A_key_that_does_not_match_another_valid_certificate_of_the_same_member_is_reported()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        host.Write(Pki + "etcd/server.crt", Make.Leaf(Ca, Make.Profile("etcd/server")).Pem);

        IReadOnlyList<EtcdFileCheck> rows = await CheckAsync(host);

        Wording.Approve(rows.Single(r => r.Path == Pki + "etcd/server.key").Findings);
        Assert.Empty(rows.Single(r => r.Path == Pki + "etcd/server.crt").Findings);
    }

    [Fact]
    public async Task Certificates_of_another_CA_or_member_and_expired_certificates_are_reported()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        host.Write(Pki + "etcd/peer.crt", Make.Leaf(Make.Ca(), Make.Profile("etcd/peer")).Pem);
        host.Write(Pki + "etcd/server.crt", Make.Leaf(Ca, Make.Profile("etcd/server", Cluster.Members[1])).Pem);
        host.Write(
            Pki + "apiserver-etcd-client.crt", Make.Leaf(Ca, Make.Profile("apiserver-etcd-client"), validity: TimeSpan.FromHours(1)).Pem);

        IReadOnlyList<EtcdFileCheck> rows = await CheckAsync(host, now: Make.Now.AddDays(1));

        Wording.Approve(Finding("etcd/peer.crt"));
        Assert.Contains("SAN missing: IP 10.0.0.6", Finding("etcd/server.crt"));
        Assert.Contains("unexpected SAN: DNS infra1, IP 10.0.0.7", Finding("etcd/server.crt"));
        Wording.Approve(Assert.Single(Finding("apiserver-etcd-client.crt")), @"(?<=2026-11-23 06:)\d\d:\d\d");

        IReadOnlyList<string> Finding(string name) => rows.Single(r => r.Path == Pki + name).Findings;
    }

    [Fact]
    public async Task Another_CA_than_the_staged_one_is_found_on_its_own_row()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);

        IReadOnlyList<EtcdFileCheck> rows = await CheckAsync(host, Expected() with { CaSha256 = new string('0', 64) });

        Wording.Approve(rows.Single(r => !r.Passed).Findings);
        Assert.EndsWith("etcd/ca.crt", rows.Single(r => !r.Passed).Path, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_staging_the_hosts_openssl_compares_each_key()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Assert.SkipUnless(File.Exists("/usr/bin/openssl"), "openssl is not installed");
        await CopyAsync(host);
        var nothing = new ExpectedFiles(null, true, null, null, new Dictionary<string, StagedKey>());
        Assert.All(await CheckAsync(host, nothing), r => Assert.Empty(r.Findings));

        host.Write(Pki + "etcd/server.key", KeyText("etcd/peer.key"), "600");
        Wording.Approve((await CheckAsync(host, nothing)).Single(r => !r.Passed).Findings);
    }

    [Fact]
    public async Task A_host_without_openssl_says_that_keys_were_not_compared()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        Assert.SkipUnless(File.Exists("/usr/bin/openssl"), "openssl is not installed");
        host.Around("mount --bind /dev/null /usr/bin/openssl");

        IReadOnlyList<EtcdFileCheck> rows = await CheckAsync(host, Expected() with { Keys = new Dictionary<string, StagedKey>() });

        Assert.Equal(5, rows.Count(r => !r.Passed));
        Wording.Approve(rows.Single(r => r.Path == Pki + "etcd/server.key").Findings);
        Assert.All(await CheckAsync(host), r => Assert.Empty(r.Findings));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_unexpected_file_has_its_own_row_even_behind_a_link(bool isLink)
    {
        await using TestHost host = await TestHost.CreateAsync();
        if (isLink)
        {
            Directory.CreateDirectory(host["/etc/real"]);
            Directory.CreateDirectory(host["/etc/kubernetes"]);
            File.CreateSymbolicLink(host["/etc/kubernetes/pki"], "/etc/real");
        }

        await CopyAsync(host);
        host.Write((isLink ? "/etc/real/" : Pki) + "etcd/server.crt.bak", "");
        host.Write("~/pki/etcd/ca.key", "");

        EtcdFileCheck[] rows = [.. (await CheckAsync(host, Expected() with { IncludesCaKey = false })).Where(r => !r.Passed)];

        Assert.All(rows, r => Assert.False(r.IsExpected));
        Assert.Equal(
            [Pki + "etcd/ca.key", Pki + "etcd/server.crt.bak", Path.Combine(host.HomeOfUser, "pki/etcd/ca.key")], rows.Select(r => r.Path));
        Wording.Approve(rows.Select(r => Assert.Single(r.Findings)));
    }

    [Fact]
    public async Task A_file_name_cannot_forge_a_row_or_inject_terminal_escape_sequences()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        host.Write("~/pki/a\u001b[2Jb\nfound|/c", "");
        File.CreateSymbolicLink(host["~/pki/root"], "/root");

        EtcdFileCheck[] rows = [.. (await CheckAsync(host)).Where(r => !r.Passed)];

        Assert.Equal(
            ["a\uFFFD[2Jb?found|/c", "root"], rows.Select(r => Path.GetRelativePath(Path.Combine(host.HomeOfUser, "pki"), r.Path)));
    }

    [Fact]
    public async Task Another_configuration_and_other_directory_modes_are_found()
    {
        await using TestHost host = await TestHost.CreateAsync();
        await CopyAsync(host);
        host.Write("~/kubeadmcfg.yaml", "other", owner: "1000:1000");
        TestHost.Run("chmod", "777", host["/etc/kubernetes/pki/etcd"]);

        EtcdFileCheck[] rows = [.. (await CheckAsync(host)).Where(r => !r.Passed)];

        Wording.Approve(rows.SelectMany(r => r.Findings));
    }

    [Fact]
    public async Task A_host_with_another_CA_is_refused_unless_it_is_to_be_replaced()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Pki + "etcd/ca.crt", Make.Ca().Pem);
        string before = host.Snapshot();

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => CopyAsync(host));

        Assert.Equal("HostCaMismatch", error.ErrorId);
        Wording.Mentions(error.Message, $"{TestHost.HostName}: ", $"{Pki}etcd/ca.crt");
        Assert.Equal(before, host.Snapshot());
        Assert.Equal(EtcdChange.Updated, (await CopyAsync(host, replaceCa: true)).Status);
        Assert.All(await CheckAsync(host), r => Assert.Empty(r.Findings));
    }

    [Theory]
    [InlineData("path|file|root:root|600|1\nuser|u|g|/h")]
    [InlineData("pub|***|/x")]
    public void An_unparsable_response_is_included_in_the_error(string answer)
    {
        EtcdHostException error = Assert.Throws<EtcdHostException>(() => answer.StartsWith("pub", StringComparison.Ordinal)
            ? (object)PlacedKey.Read(new("host", answer), "/x")
            : StatScript.Read(new("host", answer), ["/x"], []));

        Assert.Equal("HostResponseInvalid", error.ErrorId);
        Wording.Mentions(error.Message, "host: ", answer.Replace("\n", "; ", StringComparison.Ordinal));
    }

    private static void Break(TestHost host, string name, string fault)
    {
        string path = host[Pki + name];
        switch (fault.Split(' '))
        {
            case ["absent"]:
                File.Delete(path);
                break;
            case ["empty"]:
                File.WriteAllText(path, "");
                break;
            case ["junk"]:
                File.WriteAllText(path, "junk");
                break;
            case ["key", "of", var other]:
                File.WriteAllText(path, KeyText(other + ".key"));
                break;
            case [var program, var argument]:
                TestHost.Run(program, argument, path);
                break;
        }
    }

    private static string KeyText(string name) => Encoding.ASCII.GetString(Staged.Single(f => f.RelativePath == name).Content.Span);

    // Returns a part of the key as plain text, and in base64 at each of the three possible alignments.
    private static IEnumerable<string> Encodings(StagedFile key)
    {
        string line = Encoding.ASCII.GetString(key.Content.Span).Split('\n')[1];
        yield return line[..40];
        for (int shift = 0; shift < 3; shift++)
        {
            yield return Convert.ToBase64String(Encoding.ASCII.GetBytes(line)[shift..(shift + 30)]);
        }
    }

    private static List<StagedFile> MakeSet()
    {
        List<StagedFile> files = [File("etcd/ca", Ca, ".crt"), File("etcd/ca", Ca, ".key")];
        foreach (CertificateProfile profile in KubeadmCertificates.LeavesOf(Cluster, Member))
        {
            PemWithKey leaf = Make.Leaf(Ca, profile);
            files.Add(File(profile.Name, leaf, ".crt"));
            files.Add(File(profile.Name, leaf, ".key"));
        }

        return files;

        static StagedFile File(string name, PemWithKey certificate, string extension)
            => new(name + extension, extension == ".crt" ? Encoding.ASCII.GetBytes(certificate.Pem) : certificate.KeyPem);
    }

    private static ExpectedFiles Expected() => new(
        "/staging",
        true,
        Encoding.ASCII.GetBytes(Config),
        Convert.ToHexString(SHA256.HashData(Encoding.ASCII.GetBytes(Ca.Pem))).ToLowerInvariant(),
        Staged.Where(f => StagedFile.IsKeyPath(f.RelativePath)).ToDictionary(
            f => f.RelativePath,
            f => new StagedKey(
                Convert.ToHexString(SHA256.HashData(f.Content.Span)).ToLowerInvariant(),
                CertificateKey.FromPem(f.Content.Span))));

    private static Task<EtcdMemberFiles> CopyAsync(TestHost host, bool replaceCa = false) => MemberFilesCopier.CopyAsync(
        host.Session,
        TestHost.FirstMember(Cluster),
        MemberItems.MemberFiles(Cluster, Cluster.Members[0], PlannedFile.Of(Staged), Config, new(default)),
        replaceCa,
        new ChangeTools(OperationLog.Silent),
        TestContext.Current.CancellationToken);

    private static async Task<IReadOnlyList<EtcdFileCheck>> CheckAsync(
        TestHost host, ExpectedFiles? expected = null, DateTimeOffset? now = null)
    {
        HostQuery<IReadOnlyList<CheckedFile>> query =
            MemberFilesChecker.Query(TestHost.FirstMember(Cluster), expected ?? Expected(), now ?? Make.Now);
        return [.. (await host.Session.QueryAsync(query, TestContext.Current.CancellationToken)).Select(f => f.Row)];
    }
}
