using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>
/// A cluster built without the module, with the shell commands of the kubeadm guide. OpenSSL creates the certificates, and the manifests
/// are golden files that a real kubeadm wrote.
/// </summary>
internal static class KubeadmGuideCluster
{
    /// <summary>The guide since Kubernetes 1.27: a configuration file in the drop-in folder.</summary>
    public const string ConfigurationFile = """
        cat << EOF > /etc/systemd/system/kubelet.service.d/kubelet.conf
        # Replace "systemd" with the cgroup driver of your container runtime. The default value in the kubelet is "cgroupfs".
        # Replace the value of "containerRuntimeEndpoint" for a different container runtime if needed.
        #
        apiVersion: kubelet.config.k8s.io/v1beta1
        kind: KubeletConfiguration
        authentication:
          anonymous:
            enabled: false
          webhook:
            enabled: false
        authorization:
          mode: AlwaysAllow
        cgroupDriver: systemd
        address: 127.0.0.1
        containerRuntimeEndpoint: unix:///var/run/containerd/containerd.sock
        staticPodPath: /etc/kubernetes/manifests
        EOF

        cat << EOF > /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf
        [Service]
        ExecStart=
        ExecStart=/usr/bin/kubelet --config=/etc/systemd/system/kubelet.service.d/kubelet.conf
        Restart=always
        EOF

        """;

    /// <summary>The guide for Kubernetes 1.23 to 1.26.</summary>
    public const string Flags = """
        cat << EOF > /etc/systemd/system/kubelet.service.d/20-etcd-service-manager.conf
        [Service]
        ExecStart=
        # Replace "systemd" with the cgroup driver of your container runtime. The default value in the kubelet is "cgroupfs".
        # Replace the value of "--container-runtime-endpoint" for a different container runtime if needed.
        ExecStart=/usr/bin/kubelet --address=127.0.0.1 --pod-manifest-path=/etc/kubernetes/manifests --cgroup-driver=systemd --container-runtime=remote --container-runtime-endpoint=unix:///var/run/containerd/containerd.sock
        Restart=always
        EOF

        """;

    // The profiles of kubeadm's certificates.
    private const string Certificates = """
        make() {
            openssl req -newkey rsa:2048 -nodes -subj "$2" -keyout "$1.key" -out request 2>/dev/null
            printf 'keyUsage=critical,digitalSignature,keyEncipherment\nextendedKeyUsage=%s\n%s\n' "$3" "${4:+subjectAltName=$4}" \
                > extensions
            openssl x509 -req -in request -CA ca.crt -CAkey ca.key -CAcreateserial -days 365 -extfile extensions -out "$1.crt" 2>/dev/null
        }
        umask 077
        rm -rf /tmp/made
        mkdir /tmp/made
        cd /tmp/made
        openssl req -x509 -newkey rsa:2048 -nodes -days 3650 -subj /CN=etcd-ca -keyout ca.key -out ca.crt 2>/dev/null
        for host in $HOSTS; do
            names="DNS:${host%=*},DNS:localhost,IP:${host#*=},IP:127.0.0.1,IP:::1"
            mkdir -p "${host%=*}/pki/etcd"
            make server "/CN=${host%=*}" serverAuth,clientAuth "$names"
            make peer "/CN=${host%=*}" serverAuth,clientAuth "$names"
            make healthcheck-client /CN=kube-etcd-healthcheck-client clientAuth
            make apiserver-etcd-client /CN=kube-apiserver-etcd-client clientAuth
            mv apiserver-etcd-client.* "${host%=*}/pki"
            mv server.* peer.* healthcheck-client.* "${host%=*}/pki/etcd"
            cp ca.crt "${host%=*}/pki/etcd"
        done
        cp ca.key infra0/pki/etcd
        chmod -R go+rX .
        find . -name '*.key' -exec chmod 0600 {} +
        tar cz infra* | base64 -w0
        rm -r /tmp/made
        """;

    /// <summary>Builds the cluster, and waits until every member is healthy.</summary>
    /// <param name="hosts">The members' hosts.</param>
    /// <param name="kubelet">The guide's first step, which runs on each host.</param>
    /// <param name="golden">The folder with kubeadm's output for the first host.</param>
    /// <param name="image">The tag in the golden manifest, and a tag that the lab has.</param>
    /// <param name="keys">Receives a copy of every key, so that a test can search for leaks.</param>
    public static void Build(IReadOnlyList<LabHost> hosts, string kubelet, string golden, (string Golden, string Lab) image, string keys)
    {
        string archive = hosts[0].Root($"HOSTS='{string.Join(' ', hosts.Select(h => $"{h.Name}={h.Address}"))}'\n{Certificates}");
        Directory.CreateDirectory(keys);
        LocalProgram.Run("sh", ["-c", "base64 -d | tar xz -C \"$0\"", keys], archive, TimeSpan.FromSeconds(10)).RequireSuccess();

        // The guide does not create this folder.
        Parallel.ForEach(hosts, host => host.Root($$"""
            mkdir -p /etc/systemd/system/kubelet.service.d
            {{kubelet}}
            systemctl daemon-reload
            systemctl restart kubelet
            cd /home/ubuntu
            base64 -d <<END | tar xz {{host.Name}}/pki --strip-components=1
            {{archive}}
            END
            chown -R root:root pki
            mkdir -p /etc/kubernetes
            mv pki /etc/kubernetes/
            cat > kubeadmcfg.yaml <<'END'
            {{Of(host, golden, "config.yaml")
                .Replace("    local:\n", $"    local:\n        imageTag: {image.Lab}\n", StringComparison.Ordinal)}}END
            chown ubuntu:ubuntu kubeadmcfg.yaml
            mkdir -p -m 0700 /var/lib/etcd /etc/kubernetes/manifests
            umask 077
            cat > /etc/kubernetes/.etcd.yaml <<'END'
            {{Of(host, golden, "etcd.yaml").Replace("etcd:" + image.Golden, "etcd:" + image.Lab, StringComparison.Ordinal)}}END
            mv /etc/kubernetes/.etcd.yaml /etc/kubernetes/manifests/etcd.yaml
            """));
        foreach (LabHost host in hosts)
        {
            host.Root($"""
                until podman exec -e ETCDCTL_API=3 etcd-etcd etcdctl --endpoints=https://{host.Address}:2379 \
                    --cacert=/etc/kubernetes/pki/etcd/ca.crt --cert=/etc/kubernetes/pki/etcd/peer.crt \
                    --key=/etc/kubernetes/pki/etcd/peer.key endpoint health >/dev/null 2>&1
                do sleep 0.2; done
                """);
        }
    }

    // Adapts the first host's file to another host. The initial-cluster line is the same on all hosts.
    private static string Of(LabHost host, string golden, string file)
        => string.Join('\n', File.ReadAllLines(Path.Combine(BuiltModule.Root, "tests/EtcdHa.Core.Tests/golden", golden, file))
            .Select(line => line.Contains("infra1=", StringComparison.Ordinal) ? line
                : line.Replace("infra0", host.Name, StringComparison.Ordinal).Replace("10.0.0.6", host.Address, StringComparison.Ordinal)))
            + "\n";
}
