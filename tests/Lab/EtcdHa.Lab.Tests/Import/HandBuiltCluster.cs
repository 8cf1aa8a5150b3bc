using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

/// <summary>A cluster on the lab's first three hosts that a test changes by hand, and then operates as an imported cluster.</summary>
internal sealed class HandBuiltCluster
{
    public const string OldVersion = "3.5.16";
    public const string NewVersion = "3.5.30";

    /// <summary>
    /// Shell functions. <c>issue FILE SUBJECT SANS ISSUER DAYS</c> signs the key FILE.key; ISSUER has no extension either.
    /// </summary>
    public const string OpenSsl = """
        cd /etc/kubernetes/pki
        issue() {
            openssl req -new -key "$1.key" -subj "$2" -addext extendedKeyUsage=serverAuth,clientAuth ${3:+-addext "subjectAltName=$3"} |
                openssl x509 -req -CA "$4.crt" -CAkey "$4.key" -copy_extensions copy -days "$5" -out "$1.crt" 2>/dev/null
        }

        """;

    // Everything about a host that a command must leave alone, unless it was asked to change it. Certificates are described without
    // their keys and dates, and the manifest without the flags that a repair or a restore must set.
    private const string ShapeScript = """
        grep -v -e --initial-cluster /etc/kubernetes/manifests/etcd.yaml
        find /etc/kubernetes/pki /etc/kubernetes/manifests /etc/etcd /var/lib/etcd -path /var/lib/etcd/member -prune \
            -o -printf '%p %m %U:%G\n' 2>/dev/null | sort
        for file in $(find /etc/kubernetes/pki /etc/etcd \( -name '*.crt' -o -name '*.pem' \) ! -name '*-key.pem' 2>/dev/null | sort); do
            openssl x509 -in "$file" -noout -subject -ext subjectAltName 2>/dev/null | tr -s ', ' '\n' | grep -v critical | sort
        done
        cat /etc/systemd/system/kubelet.service.d/*
        """;

    public HandBuiltCluster(OwnClusters clusters)
    {
        Root = clusters.Reset();

        using (var builder = OperatorFolder.Create(Root + "/builder", imageTag: OldVersion + "-0"))
        {
            builder.StartAsInGuide();
        }

        Hosts[0].Ctl("ctl put kept yes");
    }

    /// <summary>The parent of the workstation's folders.</summary>
    public string Root { get; }

    public IReadOnlyList<LabHost> Hosts { get; } = LabEnvironment.Hosts();

    public OperatorFolder Import(string options = "-IncludeCaKey") => OperatorFolder.Import(Root + "/operator", options);

    /// <summary>Puts the CA key on every host as <c>/run/ca.key</c>, beside <c>/run/ca.crt</c>.</summary>
    public void ShareCa()
    {
        foreach (string file in new[] { "ca.crt", "ca.key" })
        {
            string pem = File.ReadAllText($"{Root}/builder/etcd-staging/pki/etcd/{file}");
            Parallel.ForEach(Hosts, host => host.Write("/run/" + file, pem));
        }
    }

    /// <summary>Stops all members, and runs a script on each host. <c>$m</c> is the manifest, and <c>$ip</c> the host's address.</summary>
    public void Stop(string script) => Parallel.ForEach(Hosts, host => host.Root($"""
        m=/etc/kubernetes/edited ip={host.Address}
        mv {MemberData.Manifest} $m
        while pgrep -x etcd; do sleep 0.1; done
        {script}
        """));

    /// <summary>Like <see cref="Stop"/>, but starts the members again and waits until they are healthy.</summary>
    public void Edit(string script)
    {
        Stop($"{script}\nmv $m {MemberData.Manifest}");
        Parallel.ForEach(Hosts, host => host.Settle());
    }

    /// <summary>Copies etcdctl and etcdutl from the static pods to the hosts. Disposing the result removes them.</summary>
    public IDisposable InstallTools()
    {
        Parallel.ForEach(Hosts, host => host.Root("cp /proc/$(pgrep -x etcd)/root/usr/local/bin/etcd[cu]tl /usr/local/bin"));
        return new InjectedFault(() => Parallel.ForEach(Hosts, host => host.Root("rm -f /usr/local/bin/etcdctl /usr/local/bin/etcdutl")));
    }

    /// <summary>Replaces the static pods with the systemd service etcd-member. Disposing the result removes the services.</summary>
    public IDisposable RunAsService()
    {
        Parallel.ForEach(Hosts, host => host.Root("cp /proc/$(pgrep -x etcd)/exe /run/etcd"));
        Stop("""
            systemctl stop kubelet
            mv /etc/kubernetes/pki/etcd /etc/etcd; rm -r /etc/kubernetes/pki /etc/etcd/healthcheck-client.* /home/ubuntu/kubeadmcfg.yaml
            sed -n 's,/etc/kubernetes/pki/etcd,/etc/etcd,; s/^    - --//p' $m |
                awk -F= '{ name = toupper($1); gsub("-", "_", name); print "ETCD_" name substr($0, length($1) + 1) }' > /etc/etcd/env
            printf '%s\n' ETCD_MAX_REQUEST_BYTES=10485760 ETCD_UNSUPPORTED_ARCH=arm >> /etc/etcd/env
            mkdir /var/lib/etcd/bin; mv /run/etcd /var/lib/etcd/bin/etcd
            printf '%s\n' '[Service]' EnvironmentFile=/etc/etcd/env ExecStart=/var/lib/etcd/bin/etcd Restart=always \
                '[Install]' WantedBy=multi-user.target > /etc/systemd/system/etcd-member.service
            systemctl daemon-reload; systemctl enable --now etcd-member
            """);
        Parallel.ForEach(Hosts, host => host.Root("until curl -s http://127.0.0.1:2381/health | grep -q true; do sleep 0.2; done"));
        return new InjectedFault(() => Parallel.ForEach(Hosts, host => host.Root(
            "systemctl disable --now etcd-member; rm -rf /etc/etcd /etc/systemd/system/etcd-member.*; "
            + "systemctl daemon-reload; systemctl start kubelet")));
    }

    /// <summary>Runs a backup, a renewal, a repair, an upgrade and a restore. Each may change only what it was asked to change.</summary>
    public void RequireLifecycle(OperatorFolder folder, bool renews = true, string wipe = "")
    {
        string[] shapes = Shapes();
        Run("T | Backup-EtcdCluster ./backups");
        if (renews)
        {
            Run("T | Update-EtcdCertificate");
        }

        LoseData(wipe, Hosts[2]);
        Run("T | Repair-EtcdMember -Member infra2");
        shapes = [.. shapes.Select(shape => shape.Replace(OldVersion, NewVersion, StringComparison.Ordinal))];
        Run($"T | Update-EtcdCluster -EtcdVersion {NewVersion}");
        LoseData(wipe, [.. Hosts]);
        Run("T | Restore-EtcdCluster -BackupPath (Get-ChildItem ./backups -Recurse -Filter *.db)[0].FullName -ClusterName prod");
        Assert.Equal(
            [2L], folder.Succeed("T | Backup-EtcdCluster ./after | ForEach-Object { [Math]::Min($_.Snapshot.Keys, 2L) }").As<long>());

        void Run(string command)
        {
            folder.Succeed(command);
            Assert.All(shapes.Zip(Shapes()), shape => Assert.Equal(shape.First, shape.Second));
        }
    }

    // The manifests are away while the data is deleted. Otherwise, members with initial-cluster-state=new would start an empty cluster.
    private static void LoseData(string wipe, params LabHost[] hosts)
    {
        Parallel.ForEach(hosts, host => host.Root($"""
            mv {MemberData.Manifest} /etc/kubernetes/edited
            while pgrep -x etcd; do sleep 0.1; done
            rm -rf /var/lib/etcd/member {wipe}
            sed -i s/initial-cluster-state=new/initial-cluster-state=existing/ /etc/kubernetes/edited
            """));
        Parallel.ForEach(hosts, host => host.Root($"mv /etc/kubernetes/edited {MemberData.Manifest}"));
    }

    private string[] Shapes() => [.. Hosts.AsParallel().AsOrdered().Select(host => host.Root(ShapeScript))];
}
