using System.Text;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands.Configuration;

/// <summary>Files as editors and Windows PowerShell save them, and files that are named by mistake.</summary>
public sealed class SavedFileTests : CommandTest
{
    private const string Head = "apiVersion: etcdha/v1\nkind: EtcdTopology\nkubernetesVersion: v1.33.13\n";
    private const string Members = "members:\n- {name: infra0, address: 10.0.0.6}\n";
    private const string Accents = Head + "# Büro München\ndataDir: /données/etcd\n" + Members;
    private const string New = "New-EtcdTopology infra0=10.0.0.6 -KubernetesVersion v1.33.13";

    public static TheoryData<string, byte[], int> InvalidText => new()
    {
        { "ANSI", Encoding.Latin1.GetBytes(Accents), 4 },
        { "ANSI after a UTF-8 mark", [.. Encoding.UTF8.Preamble, .. Encoding.Latin1.GetBytes(Accents)], 4 },
        { "UTF-16 without a mark", Encoding.Unicode.GetBytes(Head + Members), 1 },
        { "appended UTF-16", [.. Encoding.UTF8.GetBytes(Head + Members), .. Encoding.Unicode.GetBytes("name: prod\n")], 6 },
        { "truncated UTF-16", [.. Encoding.Unicode.GetBytes($"\uFEFF{Head}{Members}# a")[..^1]], 6 },
    };

    [Theory]
    [InlineData("utf-8", "")]
    [InlineData("utf-8", "\uFEFF")]
    [InlineData("utf-16", "\uFEFF")]
    [InlineData("utf-16BE", "\uFEFF")]
    [InlineData("utf-32", "\uFEFF")]
    public void A_byte_order_mark_selects_the_encoding_of_a_topology(string encoding, string mark)
    {
        File.WriteAllBytes(Folder["etcd.yaml"], Encoding.GetEncoding(encoding).GetBytes(mark + Accents));

        Assert.Equal("/données/etcd", One<EtcdTopology>("Import-EtcdTopology etcd.yaml").DataDir);
    }

    [Theory]
    [MemberData(nameof(InvalidText))]
    public void A_topology_that_is_not_valid_text_is_refused_with_its_line_and_is_not_overwritten(string kind, byte[] content, int line)
    {
        File.WriteAllBytes(Folder[$"{kind}.yaml"], content);

        Wording.Mentions(Refusal($"Import-EtcdTopology '{kind}.yaml'", "FileEncodingInvalid", "ImportEtcdTopology"), kind, $"Line {line} ");
        Refusal($"{New} | Export-EtcdTopology '{kind}.yaml' -Force", "FileEncodingInvalid", "ExportEtcdTopology");
        Assert.Equal(content, File.ReadAllBytes(Folder[$"{kind}.yaml"]));
    }

    // Version 0.1.0 saved this character in place of each accent of an ANSI file.
    [Fact]
    public void A_topology_with_the_replacement_character_is_valid_text()
    {
        File.WriteAllText(Folder["etcd.yaml"], $"# B\uFFFDro\n{Head}name: M\uFFFDnchen\n{Members}");

        Assert.Equal("M\uFFFDnchen", One<EtcdTopology>("Import-EtcdTopology etcd.yaml").Name);
    }

    [Fact]
    public void A_rebuild_refuses_a_saved_topology_in_ANSI()
    {
        Run($"Copy-Item '{StoredExample.Root}/0.1.0/backups/plain' plain -Recurse");
        string saved = Directory.GetFiles(Folder["plain"], "topology.yaml", SearchOption.AllDirectories).Single();
        File.AppendAllText(saved, "# München\n", Encoding.Latin1);
        const string Script = "Restore-EtcdCluster -BackupPath plain -ClusterName prod -Destination new -WhatIf";

        Wording.Mentions(Refusal(Script, "RestoreTopologyRequired", "RestoreEtcdCluster"), "topology.yaml", "not valid text");
    }

    [Fact]
    public void A_patch_in_ANSI_is_refused()
    {
        File.WriteAllText(Folder["etcd.yaml"], "metadata:\n  annotations:\n    site: München\n", Encoding.Latin1);

        Wording.Mentions(Refusal($"{New} -PatchesDirectory .", "FileEncodingInvalid", "NewEtcdTopology"), "etcd.yaml", "Line 3 ");
    }

    [Theory]
    [InlineData("Import-EtcdTopology etcd.yaml", "ImportEtcdTopology")]
    [InlineData($"{New} -PatchesDirectory .", "NewEtcdTopology")]
    [InlineData($"{New} | Export-EtcdTopology etcd.yaml", "ExportEtcdTopology")]
    [InlineData($"{New} | Import-EtcdCertificateAuthority -CertificatePath etcd.yaml", "ImportEtcdCertificateAuthority")]
    public void A_file_of_more_than_4_MiB_is_refused_by_name(string script, string command)
    {
        using (FileStream file = File.Create(Folder["etcd.yaml"]))
        {
            file.SetLength((4 << 20) + 1);
        }

        Wording.Mentions(Refusal(script, "FileTooLarge", command), "etcd.yaml", "4 MiB");
    }

    [Fact]
    public void A_topology_of_4_MiB_is_read()
    {
        File.WriteAllText(Folder["etcd.yaml"], (Head + Members + "#").PadRight(4 << 20, '-'));

        Assert.Single(One<EtcdTopology>("Import-EtcdTopology etcd.yaml").Members);
    }

    [Fact]
    public void Each_value_that_would_stop_etcd_gives_a_warning()
    {
        const string Arguments = "extraArgs:\n  enable-pprof: yes\n  auto-compaction-retention: 7d\n  log-level: “warn”\n";
        File.WriteAllText(Folder["etcd.yaml"], Head + Arguments + Members);

        Wording.Mentions(
            string.Join('\n', Run("Import-EtcdTopology etcd.yaml").Warnings),
            "enable-pprof=yes", "auto-compaction-retention=7d", "log-level=“warn”");
    }

    [Theory]
    [InlineData("b[1]")]
    [InlineData("b[")]
    [InlineData("b`[1`]")]
    public void Backups_in_a_folder_with_brackets_are_piped_and_named_without_escaping(string folder)
    {
        Run($"Copy-Item '{StoredExample.Root}/0.1.0/backups/plain' plain -Recurse");
        Directory.Move(Folder["plain"], Folder[folder]);

        ScriptResult result = Run($"Get-EtcdBackup '{folder}' | Test-EtcdSnapshot -Quiet; Test-EtcdSnapshot '{folder}' -Quiet");

        Assert.Equal([true, true], result.As<bool>());
    }
}
