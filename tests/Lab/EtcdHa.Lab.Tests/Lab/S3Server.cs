using System.Diagnostics;
using System.Security.Cryptography;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// A SeaweedFS S3 server in the lab's network. Disposing it stops the server, and removes rclone and the credentials from the hosts.
/// </summary>
internal sealed class S3Server : IDisposable
{
    public const string CredentialsFile = "/etc/etcdha/backup.env";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("etcdha-s3-");
    private readonly List<LabHost> _hosts = [];
    private readonly Process _server;

    private S3Server()
    {
        File.WriteAllText(_folder + "/s3.json", $$"""
            {"identities": [{"name": "etcd", "credentials": [{"accessKey": "etcd", "secretKey": "{{Secret}}"}],
                "actions": ["Admin", "Read", "Write", "List"]}]}
            """);

        // SeaweedFS puts sockets with fixed names into /tmp. With a /tmp of its own, it does not reach the server of another lab.
        _server = Process.Start(new ProcessStartInfo("unshare", ["--mount", "sh", "-ec", $"""
            mount --bind . /tmp
            cd /tmp
            exec {Programs}/weed -logtostderr server -dir=. -ip=127.0.0.1 -master.telemetry=false -master.volumeSizeLimitMB=64 \
                -volume.max=100 -volume.minFreeSpace=0 -s3 -s3.config=s3.json -s3.ip.bind=10.0.0.1 -s3.port.iceberg=0 \
                -s3.localSocket=s3.sock -filer.localSocket=filer.sock > log 2>&1 < /dev/null
            """])
        { WorkingDirectory = _folder.FullName })!;
    }

    public string Secret { get; } = RandomNumberGenerator.GetHexString(40);

    /// <summary>The content of the credentials file, which defines the rclone remote named offsite.</summary>
    public string Credentials => $"""
        RCLONE_CONFIG_OFFSITE_TYPE=s3
        RCLONE_CONFIG_OFFSITE_PROVIDER=Other
        RCLONE_CONFIG_OFFSITE_ENDPOINT=http://10.0.0.1:8333
        RCLONE_CONFIG_OFFSITE_ACCESS_KEY_ID=etcd
        RCLONE_CONFIG_OFFSITE_SECRET_ACCESS_KEY={Secret}

        """;

    private static string Programs => LabEnvironment.Home + "/conda/s3/bin";

    /// <summary>Starts the server with the bucket etcd-backups. Skips the test if the programs were not fetched.</summary>
    public static S3Server Start()
    {
        Assert.SkipUnless(Directory.Exists(Programs), "needs rclone and SeaweedFS: tests/Lab/lab fetch s3");
        var server = new S3Server();
        try
        {
            server.Run("""
                for try in $(seq 120); do
                    echo ready | rclone rcat offsite:etcd-backups/ready --retries 1 --low-level-retries 1 2> error && exit
                    sleep 0.5
                done
                tail error log >&2
                exit 1
                """);
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    /// <summary>Runs a shell script on this machine, with rclone on the PATH and the remote offsite defined.</summary>
    public string Run(string script)
        => LocalProgram.Run(
            "sh", ["-eus"], $"cd {_folder}\nset -a\nPATH={Programs}:$PATH\n{Credentials}{script}\n", TimeSpan.FromMinutes(3))
            .RequireSuccess().Output;

    /// <summary>Installs rclone and the credentials file on hosts.</summary>
    public void Prepare(params LabHost[] hosts)
    {
        _hosts.AddRange(hosts);
        Parallel.ForEach(hosts, host =>
        {
            Run($"ssh -F {LabEnvironment.SshConfig} {host.Name} sudo install /dev/stdin /usr/local/bin/rclone < {Programs}/rclone");
            host.Root($"umask 077; mkdir -p /etc/etcdha; cat > {CredentialsFile} <<'END'\n{Credentials}END");
        });
    }

    public void Dispose()
    {
        _server.Kill();
        _server.WaitForExit();
        _server.Dispose();
        _folder.Delete(recursive: true);
        foreach (LabHost host in _hosts)
        {
            host.Root("rm -rf /usr/local/bin/rclone /etc/etcdha");
        }
    }
}
