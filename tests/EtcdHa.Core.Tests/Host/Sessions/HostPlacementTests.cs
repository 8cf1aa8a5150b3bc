using System.Text;
using EtcdHa.Core.Cluster.Checks;
using EtcdHa.Core.Documents.DesiredState;

namespace EtcdHa.Core.Tests.Host.Sessions;

/// <summary>Places directories and files with a real /bin/sh.</summary>
[Integration]
public sealed class HostPlacementTests
{
    private const int Private = 0x180;
    private const int Readable = 0x1A4;

    private static readonly DirectoryItem Pki = new("/etc/kubernetes/pki", 0x1ED, Enforce: true);
    private static readonly FileItem Certificate = Item("/etc/kubernetes/pki/ca.crt", "certificate\n", Readable);
    private static readonly FileItem Key = Item("/etc/kubernetes/pki/ca.key", "key\n", Private);

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task Files_are_placed_with_content_owner_and_mode_in_directories_that_did_not_exist(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        var config = new FileItem("~/kubeadmcfg.yaml", Encoding.UTF8.GetBytes("config\n"), HostItem.SshUserOwner, Readable, "~");

        IReadOnlyList<ItemChange> changes = await host.ApplyAsync(config, Pki, Certificate, Key);

        Assert.All(changes, c => Assert.Equal(EtcdChange.Created, c.Change));
        Assert.Equal(
            ["config\n", "certificate\n", "key\n"], [host.Read("~/kubeadmcfg.yaml"), host.Read(Certificate.Path), host.Read(Key.Path)]);
        Assert.Equal("1000:1000 644 regular file", host.Stat("~/kubeadmcfg.yaml"));
        Assert.Equal("0:0 644 regular file", host.Stat(Certificate.Path));
        Assert.Equal("0:0 600 regular file", host.Stat(Key.Path));
        Assert.Equal("0:0 755 directory", host.Stat(Pki.Path));
        Assert.Equal("0:0 755 directory", host.Stat("/etc/kubernetes"));
        Assert.Empty(host.StagingDirectories);
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task Unchanged_files_are_not_sent(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        await host.ApplyAsync(Pki, Certificate, Key);
        string before = host.Snapshot();
        int sent = host.Traffic.Count;

        IReadOnlyList<ItemChange> changes = await host.ApplyAsync(Pki, Certificate, Key);

        Assert.All(changes, c => Assert.Equal(EtcdChange.Unchanged, c.Change));
        Assert.Equal(sent + 1, host.Traffic.Count);
        Assert.Equal(before, host.Snapshot());
    }

    [Fact]
    public async Task Observing_a_host_changes_nothing()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/kubernetes/pki/ca.crt", "other", "600", "1000:1000");
        string before = host.Snapshot();

        HostItem[] items = [Pki, Certificate, Key, new UnitItem("kubelet.service", [], "")];
        HostState state = await host.Session.ObserveAsync(items, TestContext.Current.CancellationToken);
        IReadOnlyList<ItemChange> changes = ItemComparer.Compare(items, state);

        Assert.Contains(changes, c => c.Change != EtcdChange.Unchanged);
        Assert.Equal(before, host.Snapshot());
        Assert.Empty(host.SystemctlCalls);
        Assert.Single(host.Traffic);
    }

    [Theory]
    [InlineData("other\n", "600", "0:0")]
    [InlineData("key\n", "644", "0:0")]
    [InlineData("key\n", "600", "1000:1000")]
    [InlineData("", "600", "0:0")]
    public async Task A_file_with_different_content_mode_or_owner_is_replaced(string content, string mode, string owner)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(Key.Path, content, mode, owner);

        ItemChange change = (await host.ApplyAsync(Key))[0];

        Assert.Equal(EtcdChange.Updated, change.Change);
        Wording.Approve(change.Reason);
        Assert.Equal("key\n", host.Read(Key.Path));
        Assert.Equal("0:0 600 regular file", host.Stat(Key.Path));
    }

    [Fact]
    public async Task An_existing_directory_gets_the_desired_mode_and_keeps_its_content()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/var/lib/etcd/member/wal", "data");
        TestHost.Run("chmod", "777", host["/var/lib/etcd"]);

        await host.ApplyAsync(new DirectoryItem("/var/lib/etcd", 0x1C0, Enforce: true));

        Assert.Equal("0:0 700 directory", host.Stat("/var/lib/etcd"));
        Assert.Equal("data", host.Read("/var/lib/etcd/member/wal"));
    }

    [Fact]
    public async Task Paths_with_spaces_quotes_and_dollars_are_taken_literally()
    {
        await using TestHost host = await TestHost.CreateAsync();
        const string folder = "/var/lib/it's \"here\" $(touch x) `id` * 100%";
        FileItem file = Item(folder + "/a b'c", "content", Private) with { StageIn = folder };

        await host.ApplyAsync(new DirectoryItem(folder, 0x1C0, Enforce: true), file);

        Assert.Equal("content", host.Read(file.Path));
        Assert.Equal([folder["/var/lib/".Length..], "etcdha"], Directory.GetFileSystemEntries(host["/var/lib/"]).Select(Path.GetFileName));
        Assert.All(
            await host.ApplyAsync(new DirectoryItem(folder, 0x1C0, Enforce: true), file),
            c => Assert.Equal(EtcdChange.Unchanged, c.Change));
    }

    [Fact]
    public async Task A_link_is_replaced_by_the_file_and_its_target_is_unchanged()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write("/etc/precious", "precious");
        Directory.CreateDirectory(host[Pki.Path]);
        File.CreateSymbolicLink(host[Key.Path], "/etc/precious");

        ItemChange change = (await host.ApplyAsync(Key))[0];

        Assert.Equal(EtcdChange.Updated, change.Change);
        Wording.Approve(change.Reason);
        Assert.Equal("0:0 600 regular file", host.Stat(Key.Path));
        Assert.Equal("precious", host.Read("/etc/precious"));
    }

    // An attacker in the SSH user's account replaces the staging directory as soon as it is created.
    [Fact]
    public async Task Root_does_not_write_through_a_link_that_the_SSH_user_plants_in_the_home_directory()
    {
        await using TestHost host = await TestHost.CreateAsync();
        string precious = Path.Combine(host.Root, "precious");
        string trap = Path.Combine(host.Root, "trap");
        host.Write(precious, "precious", "600");
        Directory.CreateDirectory(trap);
        File.CreateSymbolicLink(Path.Combine(trap, "0"), precious);
        File.CreateSymbolicLink(Path.Combine(trap, "probe"), precious);
        host.Install("mkdir", $"""
            /usr/bin/mkdir "$@" || exit
            case $* in */home/ubuntu/.etcdha.*) shift $(($# - 1)); /usr/bin/rmdir "$1"; /usr/bin/ln -s {trap} "$1" ;; esac
            """);

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => host.ApplyAsync(new FileItem("~/x", "x"u8.ToArray(), HostItem.SshUserOwner, Readable, "~")));
        string reported = (await host.Session.QueryAsync(
            [new WritablePathCheck().Query(Features.Preflight.HostCheckSamples.Subject())],
            TestContext.Current.CancellationToken,
            mayFail: true)).Text;

        Assert.Contains("ermission denied", error.Message, StringComparison.Ordinal);
        Assert.Contains("ermission denied|~", reported, StringComparison.Ordinal);
        Assert.Equal(("precious", "0:0 600 regular file"), (host.Read(precious), host.Stat(precious)));
    }

    [Fact]
    public async Task A_root_login_places_files_in_its_own_home()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("sudo", "TEST_USER=root; export TEST_USER\n" + File.ReadAllText(Path.Combine(host.Root, "bin/sudo")));

        await host.ApplyAsync(new FileItem("~/x", "x"u8.ToArray(), HostItem.SshUserOwner, Readable, "~"));

        Assert.Equal("x", await File.ReadAllTextAsync(Path.Combine(host.Shell.Home, "x"), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task Files_are_placed_in_the_target_of_a_directory_link()
    {
        await using TestHost host = await TestHost.CreateAsync();
        Directory.CreateDirectory(host["/etc/real"]);
        Directory.CreateDirectory(host["/etc/kubernetes"]);
        File.CreateSymbolicLink(host[Pki.Path], "/etc/real");

        await host.ApplyAsync(Pki, Key);

        Assert.Equal("key\n", host.Read("/etc/real/ca.key"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_path_of_the_wrong_type_is_reported_and_nothing_is_changed(bool directoryInTheWay)
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(directoryInTheWay ? Key.Path + "/x" : Pki.Path, "");
        string before = host.Snapshot();

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => host.ApplyAsync(directoryInTheWay ? [Key] : [Pki]));

        Assert.Equal("HostPathTypeMismatch", error.ErrorId);
        Wording.Approve(error.Message);
        Assert.Equal(before, host.Snapshot());
    }

    [Fact]
    public async Task A_mebibyte_of_binary_content_arrives_unchanged()
    {
        await using TestHost host = await TestHost.CreateAsync();
        byte[] content = [.. Enumerable.Range(0, 1 << 20).Select(i => (byte)(i * 31 >> 3))];

        await host.ApplyAsync(Pki, Key with { Content = content });

        Assert.Equal(content, File.ReadAllBytes(host[Key.Path]));
    }

    [Fact]
    public async Task The_home_is_found_without_getent()
    {
        await using TestHost host = await TestHost.CreateAsync();
        HideGetent(host);

        await host.ApplyAsync(new FileItem("~/x", "x"u8.ToArray(), HostItem.SshUserOwner, Readable, "~"));

        Assert.Equal("x", host.Read("~/x"));
    }

    [Fact]
    public async Task A_missing_home_directory_is_reported_and_nothing_is_written_to_the_root_directory()
    {
        await using TestHost host = await TestHost.CreateAsync();
        File.WriteAllText(host["/etc/passwd"], "root:x:0:0::/root:/bin/sh\nubuntu:x:1000:1000:::/bin/sh\n");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(
            () => host.ApplyAsync(new FileItem("~/x", "x"u8.ToArray(), HostItem.SshUserOwner, Readable, "~")));

        Wording.Approve(error.Message);
        Assert.False(File.Exists("/x"));
    }

    [Fact]
    public async Task File_content_never_appears_in_a_command_line()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("mv", "tr '\\000' ' ' < /proc/$PPID/cmdline >> /etc/seen; echo \"$@\" >> /etc/seen; exec /usr/bin/mv \"$@\"");

        await host.ApplyAsync(Pki, Key with { Content = "s3cret"u8.ToArray() });

        Assert.Equal("s3cret", host.Read(Key.Path));
        Assert.Contains(Key.Path, host.Read("/etc/seen"), StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", host.Read("/etc/seen"), StringComparison.Ordinal);
        Assert.DoesNotContain("czNjcmV0", host.Read("/etc/seen"), StringComparison.Ordinal);
        Assert.All(host.Traffic, t => Assert.DoesNotContain("czNjcmV0", t.Command, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Every_placed_file_and_every_changed_directory_is_synced()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Install("sync", "case $* in */lib/etcdha*) ;; *) echo \"$@\" >> /etc/synced ;; esac; exec /usr/bin/sync \"$@\"");

        await host.ApplyAsync(Pki, Key);

        string[] synced = [.. File.ReadAllLines(host["/etc/synced"]).Select(l => l.Replace("-- ", "", StringComparison.Ordinal))];
        Assert.Equal("/etc/kubernetes /etc/", synced[0]);
        Assert.Equal("/etc/kubernetes/pki /etc/kubernetes/", synced[1]);
        Assert.Equal("/etc/kubernetes/pki", synced[^1]);
        Assert.Equal(4, synced.Length);
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    public async Task If_all_coreutils_are_one_program_every_sync_is_limited_to_the_file_system_of_its_files(string shell)
    {
        await using TestHost host = await TestHost.CreateAsync(shell);
        host.Around("mount --bind /usr/bin/sync /usr/bin/yes");
        host.Install("sync", "echo \"$@\" >> /etc/synced");

        await host.ApplyAsync(Pki, Key);

        string[] synced = File.ReadAllLines(host["/etc/synced"]);
        Assert.Contains("-f -- /etc/kubernetes/pki", synced);
        Assert.Contains("-f -- /var/lib/etcdha", synced);
        Assert.All(synced, call => Assert.StartsWith("-f ", call, StringComparison.Ordinal));
    }

    private static FileItem Item(string path, string content, int mode)
        => new(path, Encoding.UTF8.GetBytes(content), HostItem.RootOwner, mode, "/etc/kubernetes/pki");

    // Mounts /dev/null over getent, so that `command -v` does not find it.
    private static void HideGetent(TestHost host)
        => host.Around("mount --bind /dev/null /usr/bin/getent && ! command -v getent >/dev/null");
}
