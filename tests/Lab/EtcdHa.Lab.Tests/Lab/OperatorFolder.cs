using System.Diagnostics;
using System.Text;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>An operator's folder, with <c>etcd.yaml</c> and its staging folder, and a session that asks no questions. In scripts,
/// <c>T</c> imports the topology file as it is at that moment.</summary>
internal sealed class OperatorFolder : IDisposable
{
    /// <summary>The pipeline of the guide's single steps.</summary>
    public const string GuideSteps = """
        T | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet | Copy-EtcdMemberFiles |
            Install-EtcdStaticPod | Test-EtcdClusterHealth -Wait
        """;

    public static readonly TimeSpan Timeout = TimeSpan.FromMinutes(4);

    private readonly LabSession _session = new();

    private OperatorFolder(string path)
    {
        Path = path;
        _session.Run(Prologue).RequireNoErrors();
    }

    public string Path { get; }

    public string TopologyFile => Path + "/etcd.yaml";

    public string Staging => Path + "/etcd-staging";

    public string ImportWarnings { get; private set; } = "";

    public LabSession Session => _session;

    private string Prologue
        => $"$ConfirmPreference = 'None'; Set-Location '{Path}'; function global:T {{ Import-EtcdTopology ./etcd.yaml }}";

    /// <summary>Builds a cluster with Install-EtcdCluster.</summary>
    /// <inheritdoc cref="Create" path="/param"/>
    public static OperatorFolder Build(
        string path, string? members = null, string imageTag = "$lab.ImageTag", string kubernetesVersion = "$lab.KubernetesVersion",
        string keyAlgorithm = "ECDSA-P256")
    {
        OperatorFolder folder = Create(path, members, imageTag, kubernetesVersion, keyAlgorithm);
        folder.Succeed("T | Install-EtcdCluster -SkipPreflight");
        return folder;
    }

    /// <summary>Builds a cluster with <see cref="StartAsInGuide"/>.</summary>
    public static OperatorFolder BuildByGuide(string path)
    {
        OperatorFolder folder = Create(path);
        folder.StartAsInGuide();
        return folder;
    }

    /// <summary>Writes the topology of a cluster that is not installed yet.</summary>
    /// <param name="path">A folder that does not exist yet.</param>
    /// <param name="members">Such as <c>b0=10.0.0.7</c>; by default the lab's first three hosts.</param>
    /// <param name="imageTag">By default the lab's newest etcd 3.5.</param>
    /// <param name="kubernetesVersion">By default the lab's.</param>
    /// <param name="keyAlgorithm">The default is the fastest, and needs Kubernetes 1.31.</param>
    public static OperatorFolder Create(
        string path, string? members = null, string imageTag = "$lab.ImageTag", string kubernetesVersion = "$lab.KubernetesVersion",
        string keyAlgorithm = "ECDSA-P256")
    {
        Directory.CreateDirectory(path);
        var folder = new OperatorFolder(path);
        members ??= string.Join(", ", LabEnvironment.Hosts().Select(h => $"{h.Name}={h.Address}"));
        folder.Succeed($"""
            $lab = Import-EtcdTopology $env:ETCDHA_LAB_TOPOLOGY
            New-EtcdTopology {members} -KubernetesVersion {kubernetesVersion} -ImageTag {imageTag} -EncryptionAlgorithm {keyAlgorithm} `
                -SshUser ubuntu -IdentityFile '{LabEnvironment.Key}' -KnownHostsFile '{LabEnvironment.KnownHosts}' |
                Export-EtcdTopology ./etcd.yaml
            """);
        return folder;
    }

    /// <summary>Imports the cluster on the lab's first host under the name <c>prod</c>.</summary>
    /// <param name="path">A folder that does not exist yet.</param>
    /// <param name="options">More parameters of Import-EtcdCluster.</param>
    public static OperatorFolder Import(string path, string options = "-IncludeCaKey")
    {
        OperatorFolder folder = Empty(path);
        string import = $"Import-EtcdCluster {SshTarget(LabEnvironment.Hosts()[0])} -Name prod {options} | Export-EtcdTopology ./etcd.yaml";
        folder.ImportWarnings = string.Join('\n', folder.Succeed(import).Warnings);
        return folder;
    }

    /// <summary>Creates a folder without a topology.</summary>
    public static OperatorFolder Empty(string path)
    {
        Directory.CreateDirectory(path);
        return new(path);
    }

    /// <summary>Returns a PowerShell expression for the SSH target of a host.</summary>
    public static string SshTarget(LabHost host) => $"(New-EtcdSshTarget ubuntu@{host.Address} -ConnectTimeout 5 "
        + $"-IdentityFile '{LabEnvironment.Key}' -KnownHostsFile '{LabEnvironment.KnownHosts}')";

    /// <summary>
    /// Builds the topology's cluster, and places the manifests without the module. As after the kubeadm guide, the members have
    /// initial-cluster-state=new, and there is no UID on the hosts or in etcd.
    /// </summary>
    public void StartAsInGuide()
    {
        const string Steps = "T | Install-EtcdKubeletService | New-EtcdKubeadmConfig | New-EtcdCertificateSet | Copy-EtcdMemberFiles";
        Parallel.ForEach(Succeed($"{Steps} | New-EtcdStaticPodManifest").As<EtcdStaticPodManifest>(), manifest =>
        {
            LabHost host = LabEnvironment.Hosts(5).First(candidate => candidate.Address == manifest.Member.Address);
            host.Root($"""
                umask 077
                mkdir -p '{manifest.Topology.DataDir}'
                echo {Convert.ToBase64String(Encoding.UTF8.GetBytes(manifest.Content))} | base64 -d > /etc/kubernetes/new.yaml
                mv /etc/kubernetes/new.yaml {MemberData.Manifest}
                """);
        });
        Succeed("T | Test-EtcdClusterHealth -Wait");
    }

    /// <summary>A colleague's copy of this folder, as it is now.</summary>
    public OperatorFolder Copy(string suffix)
    {
        WorkstationFiles.Copy(Path, Path + suffix);
        return new(Path + suffix);
    }

    /// <summary>Makes the topology accept each host's key at a second address too.</summary>
    public void TrustSecondAddresses(params (LabHost Host, string Address)[] seconds)
    {
        string known = Path + ".known_hosts";
        LabEnvironment.WriteKnownHosts(known, seconds);
        File.WriteAllText(TopologyFile, File.ReadAllText(TopologyFile).Replace(LabEnvironment.KnownHosts, known, StringComparison.Ordinal));
    }

    /// <summary>What the scripts have written to the host, such as the plans of -WhatIf.</summary>
    public IEnumerable<string> HostLines => _session.HostLines;

    public IReadOnlyList<string> Questions => _session.Questions;

    /// <inheritdoc cref="LabSession.ConfirmRefresh"/>
    public void ConfirmRefresh(bool answer) => _session.ConfirmRefresh(answer);

    public ScriptResult Run(string script, TimeSpan? timeout = null) => _session.Run(script, timeout ?? Timeout);

    public ScriptResult Succeed(string script, TimeSpan? timeout = null) => Run(script, timeout).RequireNoErrors();

    /// <summary>The id of the script's first error; empty if there is none.</summary>
    public string ErrorOf(string script) => Run(script).Errors is [{ } error, ..] ? error.FullyQualifiedErrorId.Split(',')[0] : "";

    /// <summary>Runs the refresh command that the script's error recommends, exactly as it is printed.</summary>
    public void RefreshAsAdvisedBy(string script)
    {
        string advice = Run(script).Errors[0].ErrorDetails.RecommendedAction;
        Succeed(advice[advice.IndexOf("Import-EtcdCluster '", StringComparison.Ordinal)..].Split('\n')[0]);
    }

    /// <summary>Runs a script in a separate process, and kills that process as soon as a shell condition succeeds on the host.</summary>
    public void RunAndKill(string script, LabHost host, string condition)
    {
        using Process process = Start(script);
        try
        {
            host.Root($"for try in $(seq 3600); do if {condition}; then exit 0; fi; sleep 0.05; done; exit 1", timeoutSec: 240);
        }
        finally
        {
            process.Kill();
            process.WaitForExit();
        }
    }

    /// <summary>Starts a script in a process of its own.</summary>
    public Process Start(string script)
    {
        File.WriteAllText(
            Path + ".ps1", $"Import-Module '{BuiltModule.Manifest}'\n{RealStabilityPeriodAttribute.Script}\n{Prologue}\n{script}");
        return Pwsh.Start("-File", Path + ".ps1");
    }

    public void RequireNoDrift() => Assert.Empty(Succeed("T | Compare-EtcdCluster").Output);

    public void Dispose() => _session.Dispose();
}
