using System.Text;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Transport.Shell;

namespace EtcdHa.Core.Tests.Host.Sessions;

/// <summary>After any fault, every final path has the complete old or new file, and no staging directory remains.</summary>
[Integration]
public sealed class HostPlacementFaultTests
{
    private static readonly FileItem Certificate = Item("/etc/kubernetes/pki/server.crt", "new certificate\n", 0x1A4);
    private static readonly FileItem Key = Item("/etc/kubernetes/pki/server.key", "new key\n", 0x180);

    [Fact]
    public async Task A_connection_that_breaks_at_any_point_leaves_the_old_files_and_no_staging_directory()
    {
        await using TestHost host = await WithOldFilesAsync();
        HostState state = await host.Session.ObserveAsync([Certificate, Key], TestContext.Current.CancellationToken);
        IReadOnlyList<ItemChange> changes = ItemComparer.Compare([Certificate, Key], state);
        await host.Session.PlaceAsync(changes, state, TestContext.Current.CancellationToken);
        byte[] sent = host.Traffic[^1].Input;
        host.Write(Certificate.Path, "old certificate");
        host.Write(Key.Path, "old key", "600");

        foreach (int cut in ProtocolCuts.Of(sent))
        {
            host.BreakInputAt = cut;
            await Assert.ThrowsAnyAsync<EtcdHaException>(
                () => host.Session.PlaceAsync(changes, state, TestContext.Current.CancellationToken));
            Assert.Equal(("old certificate", "old key"), (host.Read(Certificate.Path), host.Read(Key.Path)));
            Assert.Empty(host.StagingDirectories);
        }

        host.BreakInputAt = null;
        await host.Session.PlaceAsync(changes, state, TestContext.Current.CancellationToken);
        Assert.Equal(("new certificate\n", "new key\n"), (host.Read(Certificate.Path), host.Read(Key.Path)));
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task Staged_keys_are_removed_even_if_the_output_pipe_is_closed(string shell)
    {
        await using TestHost host = await WithOldFilesAsync(shell);
        HostState state = await host.Session.ObserveAsync([Key], TestContext.Current.CancellationToken);
        IReadOnlyList<ItemChange> changes = ItemComparer.Compare([Key], state);

        // sshd closes both pipes when the connection drops. The delay makes the script write its error after that.
        host.Install("sha256sum", "sleep 0.5; echo wrong");
        host.Install(
            "sudo",
            File.ReadAllText(Path.Combine(host.Root, "bin/sudo")).Replace("exec env", "env", StringComparison.Ordinal).TrimEnd()
                + " 2>&1 | head -n 2");

        await Assert.ThrowsAnyAsync<EtcdHaException>(() => host.Session.PlaceAsync(changes, state, TestContext.Current.CancellationToken));
        await HangGuard.UntilAsync(() => host.StagingDirectories.Length == 0);
        Assert.Equal("old key", host.Read(Key.Path));
    }

    [Fact]
    public async Task A_file_with_a_wrong_checksum_is_refused()
    {
        await using TestHost host = await WithOldFilesAsync();
        host.Install("base64", "/usr/bin/base64 \"$@\" | sed 's/new key/odd key/'");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => host.ApplyAsync(Certificate, Key));

        Wording.Approve(error.Message);
        Assert.Equal(("old certificate", "old key"), (host.Read(Certificate.Path), host.Read(Key.Path)));
        Assert.Empty(host.StagingDirectories);
    }

    [Fact]
    public async Task A_full_disk_is_reported_and_nothing_is_changed()
    {
        await using TestHost host = await WithOldFilesAsync();
        host.Around(
            "mount -t tmpfs -o size=16k tmpfs /etc/kubernetes; mkdir /etc/kubernetes/pki; "
                + "printf 'old key' > /etc/kubernetes/pki/server.key",
            $"ls -A /etc/kubernetes/pki > {host.Root}/listing; cp /etc/kubernetes/pki/server.key {host.Root}/key");

        EtcdHostException error =
            await Assert.ThrowsAsync<EtcdHostException>(() => host.ApplyAsync(Key with { Content = new byte[100_000] }));

        Assert.Equal("HostDiskFull", error.ErrorId);
        Assert.Contains("base64: write error: No space left on device; ", error.Message, StringComparison.Ordinal);
        Wording.Mentions(error.Message, "; " + Key.Path + " ", " /etc/kubernetes/pki/.etcdha.");
        Assert.Equal(
            "server.key\n", await File.ReadAllTextAsync(Path.Combine(host.Root, "listing"), TestContext.Current.CancellationToken));
        Assert.Equal("old key", await File.ReadAllTextAsync(Path.Combine(host.Root, "key"), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_read_only_file_system_is_reported()
    {
        await using TestHost host = await WithOldFilesAsync();
        host.Around("mount --bind /etc/kubernetes /etc/kubernetes && mount -o remount,ro,bind /etc/kubernetes");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => host.ApplyAsync(Key));

        Assert.Equal("HostFileSystemReadOnly", error.ErrorId);
        Assert.Contains("/etc/kubernetes/pki/.etcdha.", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mount -t tmpfs tmpfs /etc/kubernetes/pki/etcd")]
    [InlineData("mount --bind /etc/kubernetes/other /etc/kubernetes/pki/etcd")]
    public async Task A_target_in_another_mount_is_refused_because_a_rename_would_become_a_copy(string mount)
    {
        await using TestHost host = await WithOldFilesAsync();
        Directory.CreateDirectory(host["/etc/kubernetes/other"]);
        Directory.CreateDirectory(host["/etc/kubernetes/pki/etcd"]);
        host.Around(mount);
        FileItem file = Key with { Path = "/etc/kubernetes/pki/etcd/peer.key" };

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => host.ApplyAsync(Key, file));

        Assert.Equal("HostFileSystemMismatch", error.ErrorId);
        Wording.Mentions(error.Message, $"{TestHost.HostName}: /etc/kubernetes/pki/etcd ");
        Assert.Equal("old key", host.Read(Key.Path));
        Assert.Empty(host.StagingDirectories);
    }

    [Fact]
    public async Task A_file_is_placed_if_its_staging_directory_is_in_the_same_mount()
    {
        await using TestHost host = await WithOldFilesAsync();
        host.Around(
            "mount -t tmpfs tmpfs /etc/kubernetes; mkdir /etc/kubernetes/pki", $"cp /etc/kubernetes/pki/server.key {host.Root}/key");

        await host.ApplyAsync(Key);

        Assert.Equal("new key\n", await File.ReadAllTextAsync(Path.Combine(host.Root, "key"), TestContext.Current.CancellationToken));
    }

    [Fact]
    public async Task A_failed_second_rename_is_reported_and_a_rerun_completes_the_placement()
    {
        await using TestHost host = await WithOldFilesAsync();
        host.Install("mv", $"case $* in *{Key.Path}) echo 'mv: Operation not permitted' >&2; exit 1 ;; esac; exec /usr/bin/mv \"$@\"");

        EtcdHostException error = await Assert.ThrowsAsync<EtcdHostException>(() => host.ApplyAsync(Certificate, Key));

        Wording.Approve(error.Message);
        Assert.Equal(("new certificate\n", "old key"), (host.Read(Certificate.Path), host.Read(Key.Path)));
        Assert.Empty(host.StagingDirectories);

        host.Install("mv", "exec /usr/bin/mv \"$@\"");
        IReadOnlyList<ItemChange> changes = await host.ApplyAsync(Certificate, Key);
        Assert.Equal([EtcdChange.Unchanged, EtcdChange.Updated], changes.Select(c => c.Change));
        Assert.Equal("new key\n", host.Read(Key.Path));
    }

    [Theory]
    [InlineData("/usr/bin/dash")]
    [InlineData("/usr/bin/bash")]
    [InlineData("/usr/bin/busybox")]
    public async Task A_signal_while_staging_cleans_up_and_a_signal_while_renaming_is_ignored(string shell)
    {
        await using TestHost host = await WithOldFilesAsync(shell);
        HostState state = await host.Session.ObserveAsync([Certificate, Key], TestContext.Current.CancellationToken);
        host.Install(
            "sudo",
            File.ReadAllText(Path.Combine(host.Root, "bin/sudo")).Replace("exec env", "exec setsid --wait env", StringComparison.Ordinal));
        host.Install("mkdir", "/usr/bin/mkdir \"$@\"; case $* in *.etcdha.*) kill -TERM 0; sleep 0.2 ;; esac");

        // More signals arrive during the cleanup, because sudo forwards them.
        host.Install("rm", "case $* in *']') ;; *.etcdha.*) kill -TERM 0; kill -HUP 0 ;; esac; exec /usr/bin/rm \"$@\"");
        await Assert.ThrowsAnyAsync<EtcdHaException>(
            () => host.Session.PlaceAsync(ItemComparer.Compare([Certificate, Key], state), state, TestContext.Current.CancellationToken));
        await HangGuard.UntilAsync(() => host.StagingDirectories.Length == 0);
        Assert.Equal(("old certificate", "old key"), (host.Read(Certificate.Path), host.Read(Key.Path)));

        host.Install("mkdir", "exec /usr/bin/mkdir \"$@\"");
        host.Install("mv", "case $* in *.etcdha.*) kill -TERM 0; kill -HUP 0 ;; esac; exec /usr/bin/mv \"$@\"");
        await Assert.ThrowsAnyAsync<EtcdHaException>(
            () => host.Session.PlaceAsync(ItemComparer.Compare([Certificate, Key], state), state, TestContext.Current.CancellationToken));
        await HangGuard.UntilAsync(() => host.StagingDirectories.Length == 0);
        Assert.Equal(("new certificate\n", "new key\n"), (host.Read(Certificate.Path), host.Read(Key.Path)));
    }

    [Fact]
    public async Task An_old_staging_directory_is_removed_and_a_recent_one_is_kept()
    {
        await using TestHost host = await WithOldFilesAsync();
        host.Write("/etc/kubernetes/pki/.etcdha.AAAAAAAA/0", "key");
        host.Write("/etc/kubernetes/pki/.etcdha.BBBBBBBB/0", "key");
        TestHost.Run("touch", "-d", "-2 hours", host["/etc/kubernetes/pki/.etcdha.AAAAAAAA"]);

        await host.ApplyAsync(Key);

        Assert.Equal([".etcdha.BBBBBBBB"], host.StagingDirectories.Select(Path.GetFileName));
    }

    [Fact]
    public async Task A_manifest_that_a_power_cut_left_empty_is_repaired_by_a_rerun()
    {
        await using TestHost host = await TestHost.CreateAsync();
        host.Write(MemberItems.ManifestPath, "", "600");
        HostItem[] items = [.. MemberItems.StaticPod(Samples.Guide(), Samples.Guide().Members[0], "manifest\n", new(default))];

        IReadOnlyList<ItemChange> changes = await host.ApplyAsync(items);

        Assert.Equal(EtcdChange.Updated, changes[^1].Change);
        Wording.Approve(changes[^1].Reason);
        Assert.Equal("manifest\n", host.Read(MemberItems.ManifestPath));
        Assert.Equal(["etcd.yaml"], Directory.GetFileSystemEntries(host["/etc/kubernetes/manifests"]).Select(Path.GetFileName));
    }

    private static async Task<TestHost> WithOldFilesAsync(string shell = "/usr/bin/dash")
    {
        TestHost host = await TestHost.CreateAsync(shell);
        host.Write(Certificate.Path, "old certificate");
        host.Write(Key.Path, "old key", "600");
        return host;
    }

    private static FileItem Item(string path, string content, int mode)
        => new(path, Encoding.UTF8.GetBytes(content), HostItem.RootOwner, mode, "/etc/kubernetes/pki");
}
