namespace EtcdHa.Core.Tests.Host;

/// <summary>Starts processes on a <see cref="TestHost"/> as a container runtime, systemd or a user would.</summary>
internal static class FakeWorkloads
{
    public const string PodUid = "0b6c5a1e-7d0f-4c56-9a3e-2f1d8c7b6a59";

    // The control groups of containerd with the systemd driver, and of Docker Engine with the cgroupfs driver.
    public const string Pod = "/kubepods.slice/kubepods-besteffort.slice/kubepods-besteffort-pod0b6c5a1e_7d0f_4c56_9a3e_2f1d8c7b6a59.slice"
        + "/cri-containerd-1.scope";
    public const string DockerPod = $"/kubepods/besteffort/pod{PodUid}/1";
    public const string StaticPod = "/kubepods.slice/kubepods-burstable.slice/kubepods-burstable-pod0b6c5a1e7d0f4c569a3e2f1d8c7b6a59.slice"
        + "/cri-containerd-1.scope";
    public const string DockerStaticPod = "/kubepods/burstable/pod0b6c5a1e7d0f4c569a3e2f1d8c7b6a59/1";
    public const string Session = "/user.slice/user-1001.slice/session-3.scope";

    // The script "prepare" runs as root before the process starts.
    public static Task<HostProcess> StartOnHostAsync(this TestHost host, string command, string cgroup, int user = 0, string prepare = ":")
        => StartAsync(host, command, cgroup, "", $"""
            {prepare}
            exec setpriv --reuid {user} --regid {user} --clear-groups "$folder/$name" -c 'read -r line; :' "$@"
            """);

    // The process has copies of all mounts of the host.
    public static Task<HostProcess> StartRootlessAsync(this TestHost host, string command, string cgroup, int user, string namespaces)
        => StartAsync(host, command, cgroup, "", $"""
            exec setpriv --reuid {user} --regid {user} --clear-groups unshare {namespaces} "$folder/$name" -c 'read -r line; :' "$@"
            """);

    // The script "prepare" runs as root in the container's root directory, and still sees the host's files.
    public static Task<HostProcess> StartInContainerAsync(
        this TestHost host, string command, string cgroup, int user = 0, string prepare = ":", bool hasHostNetwork = true)
        => StartAsync(host, command, cgroup, hasHostNetwork ? "unshare -m" : "unshare -m -n", $"""
            mount -t tmpfs -o mode=755 none "$folder"; cd "$folder"
            mkdir usr; mount --bind /usr usr; ln -s usr/lib usr/lib64 .; ln -s /usr/bin/dash "$name"
            {prepare}
            exec /usr/sbin/chroot --userspec {user}:{user} . "/$name" -c 'read -r line; :' "$@"
            """);

    // A file is mounted over the process's entry in /proc, because a test must not change this machine's control groups.
    private static async Task<HostProcess> StartAsync(TestHost host, string command, string cgroup, string unshare, string script)
    {
        string[] words = command.Split(' ');
        string folder = $"/run/{Guid.NewGuid():N}";
        host.Write(folder + "/cgroup", $"2:cpu:/\n1:name=systemd:{cgroup}\n0::{cgroup}\n");
        host.Write(folder + "/start", $"set -e; folder={folder} name=$1\n{script}\n".ReplaceLineEndings("\n"));
        File.CreateSymbolicLink(host[$"{folder}/{words[0]}"], "/usr/bin/dash");
        HostProcess process = host.Start(
            ["/bin/sh", "-c", $"mount --bind {folder}/cgroup /proc/$$/cgroup && exec {unshare} sh {folder}/start \"$@\"", "sh", .. words]);
        await HangGuard.UntilAsync(() => process.HasExited || process.Name == string.Concat(words[0].Take(15)));
        Assert.False(process.HasExited);
        return process;
    }
}
