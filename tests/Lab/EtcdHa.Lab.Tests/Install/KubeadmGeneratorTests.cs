using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests;

public sealed class KubeadmGeneratorTests(LabCluster cluster) : LabTest(cluster)
{
    private const string Manifest = "/etc/kubernetes/manifests/etcd.yaml";

    // A fake kubeadm that records its calls and writes a different manifest, as a later Kubernetes version would.
    private const string FakeKubeadm = $$"""
        mkdir -p /run/lab-kubeadm
        cp {{Manifest}} /run/lab-kubeadm/before.yaml
        sed 's/--snapshot-count=10000/--snapshot-count=9999/' {{Manifest}} > /run/lab-kubeadm/etcd.yaml
        cat > /usr/local/bin/kubeadm <<'END'
        #!/bin/sh
        echo "$*" >> /run/lab-kubeadm/calls
        case $1 in
            version) echo v1.33.13 ;;
            config) echo registry.k8s.io/pause:3.99; echo "registry.k8s.io/etcd:3.9.1-0" ;;
            init) cp "${5#--config=}" /run/lab-kubeadm/config; umask 077; cat /run/lab-kubeadm/etcd.yaml > {{Manifest}}
                echo '[etcd] Creating static Pod manifest' ;;
        esac
        END
        chmod 0755 /usr/local/bin/kubeadm
        """;

    private const string Undo = $"""
        cmp -s /run/lab-kubeadm/before.yaml {Manifest} || install -m 0600 /run/lab-kubeadm/before.yaml {Manifest}
        rm -rf /usr/local/bin/kubeadm /run/lab-kubeadm
        """;

    private LabHost Host => Hosts[0];

    [LabFact]
    public void Each_host_without_kubeadm_is_an_error_and_nothing_is_changed()
    {
        string[] before = [.. Hosts.Select(h => h.Fingerprint())];
        Outcome outcome = Outcome.Of(Run("$topology | Install-EtcdStaticPod -StagingPath $staging -Generator Kubeadm"));

        Assert.Empty(outcome.Members);
        Assert.Equal(3, outcome.Errors.Count);
        Assert.All(outcome.Errors, e => Assert.StartsWith("KubeadmNotFound,", e.FullyQualifiedErrorId, StringComparison.Ordinal));
        Assert.Equal(before, Hosts.Select(h => h.Fingerprint()));
    }

    [LabFact]
    public void The_Kubeadm_generator_writes_the_manifest_on_the_host_and_the_member_is_healthy_afterwards()
    {
        using (Host.Inject(FakeKubeadm, Undo))
        {
            // The cluster has been bootstrapped, so the manifest says existing whatever kubeadm wrote.
            string hash = Host.Root("sed s/cluster-state=new/cluster-state=existing/ /run/lab-kubeadm/etcd.yaml | sha256sum")[..64];
            EtcdStaticPod made = Install();
            RequireHealthy();

            Assert.Equal(EtcdManifestGenerator.Kubeadm, made.Generator);
            Assert.Equal(EtcdChange.Updated, made.Status);
            Assert.Equal(EtcdChange.Unchanged, Install().Status);
            EtcdStepResult step = made.Steps[^1];
            Assert.Equal((Manifest, EtcdChange.Updated, hash), (step.Target, step.Change, step.Sha256));
            Assert.Contains("v1.33.13", step.Reason, StringComparison.Ordinal);
            Assert.Equal(hash, Host.Sha256(Manifest));
            Assert.Equal(
                "init phase etcd local --config=/dev/stdin",
                Host.Root("cat /run/lab-kubeadm/calls").Split('\n')[^1]);
            Assert.Equal(
                Cluster.Built.Configs.Single(c => c.Member.Name == Host.Name).Content,
                Host.Root("sed s/existing/new/ /run/lab-kubeadm/config") + "\n");
        }

        RequireHealthy();
    }

    [LabFact]
    public void Kubeadm_on_a_host_reports_the_image_of_a_Kubernetes_version_that_the_module_does_not_know()
    {
        using (Host.Inject(FakeKubeadm, Undo))
        {
            EtcdImageReference image = Run<EtcdImageReference>(
                $"Get-EtcdImage -From @{{ HostName = '{Host.Name}'; "
                + $"ConfigFile = '{LabEnvironment.SshConfig}' }} -KubernetesVersion v1.99.0").Single();

            Assert.Equal(("registry.k8s.io/etcd:3.9.1-0", "3.9.1", "v1.99.0"), (image.Image, image.EtcdVersion, image.KubernetesVersion));
        }
    }

    [LabFact]
    public void A_kubeadm_failure_is_an_error_that_includes_its_output()
    {
        using (Host.Inject(
            $"{FakeKubeadm}\nprintf '#!/bin/sh\\n[ \"$1\" = version ] && exec echo v1.33.13\\necho the planted fault >&2; "
                + $"exit 2\\n' > /usr/local/bin/kubeadm",
            Undo))
        {
            string before = Host.Fingerprint();
            Outcome outcome = Outcome.Of(Run("$topology | Install-EtcdStaticPod -StagingPath $staging -Generator Kubeadm -Member infra0"));

            outcome.RequireOneError("KubeadmFailed", Host.Name);
            Assert.Contains("the planted fault", outcome.Error.ToString(), StringComparison.Ordinal);
            Assert.Equal(before, Host.Fingerprint());
        }
    }

    private EtcdStaticPod Install()
        => Run<EtcdStaticPod>("$topology | Install-EtcdStaticPod -StagingPath $staging -Generator Kubeadm -Member infra0").Single();
}
