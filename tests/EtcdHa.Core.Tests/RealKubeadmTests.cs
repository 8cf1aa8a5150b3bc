using System.Diagnostics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Tests.Documents.Pki;

namespace EtcdHa.Core.Tests;

/// <summary>
/// Regenerates golden files with real kubeadm releases from conda-forge, and fails if they differ from the committed ones.
/// <c>build.ps1 -Task Approve</c> updates the files instead. The first run downloads; kubeadm itself runs without a network.
/// </summary>
[Soak]
public sealed class RealKubeadmTests(ITestOutputHelper output) : IDisposable
{
    private static readonly string Cache =
        Path.Combine(
            Environment.GetEnvironmentVariable("ETCDHA_LAB_HOME") is { Length: > 0 } home ? home : "/var/cache/etcdha-lab", "kubeadm");

    private static readonly string Committed = Path.Combine(
        typeof(RealKubeadmTests).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().Single(a => a.Key == "RepositoryRoot").Value!,
        "tests/EtcdHa.Core.Tests/golden");

    private readonly DirectoryInfo _work = Directory.CreateTempSubdirectory("etcdha-kubeadm-");

    public void Dispose() => _work.Delete(recursive: true);

    [Fact]
    public async Task Real_kubeadm_still_writes_the_golden_files()
    {
        Assert.SkipUnless(
            OperatingSystem.IsLinux() && RuntimeInformation.OSArchitecture == Architecture.X64,
            "These kubeadm releases are builds for Linux on x64.");
        Assert.SkipWhen(OnPath("busybox") is null, "busybox is not on the PATH.");
        string? conda = OnPath("micromamba") ?? OnPath("conda");
        Assert.SkipWhen(
            conda is null && !RealKubeadmCase.Versions.All(v => File.Exists(ProgramOf(v))),
            $"Neither micromamba nor conda is on the PATH, and {Cache} does not have every kubeadm release.");

        bool update = Approval.IsUpdating;
        List<string> differences = [];
        foreach (string version in RealKubeadmCase.Versions)
        {
            await DownloadAsync(conda!, version);
            foreach ((string name, Dictionary<string, string> files) in await GenerateAsync(version))
            {
                string folder = Path.Combine(Committed, "kubeadm-" + version, name);
                string[] changed = [.. files.Keys.Where(file => !IsCurrent(folder, file, files, version))];
                differences.AddRange(changed.Select(file => Path.Combine(folder, file)));
                if (!update)
                {
                    foreach (string file in changed)
                    {
                        output.WriteLine($"kubeadm {version} now writes {Path.Combine(name, file)} as:\n{files[file]}");
                    }
                }
                else if (changed.Length > 0)
                {
                    // The whole case is replaced, because certificates are valid only with the CA that signed them.
                    foreach ((string file, string text) in files)
                    {
                        Directory.CreateDirectory(Path.GetDirectoryName(Path.Combine(folder, file))!);
                        File.WriteAllText(Path.Combine(folder, file), text);
                    }
                }
            }
        }

        Assert.True(update || differences.Count == 0, $"These files differ. {Approval.Advice}\n{string.Join('\n', differences)}");
    }

    // Certificates are compared without their random parts.
    private static bool IsCurrent(string folder, string file, Dictionary<string, string> files, string version)
    {
        const string CaFile = $"pki/{KubeadmCertificates.CaName}.crt";
        bool beginsWithCa = KubeadmCertificateRules.Of(KubernetesVersion.Parse(version)).LeafBackdating is null;
        string Comparable(Func<string, string> read) => file == CaFile ? DerOutline.OfCa(read(file))
            : file.EndsWith(".crt", StringComparison.Ordinal) ? DerOutline.OfLeaf(read(file), read(CaFile), beginsWithCa)
            : read(file);

        try
        {
            return Comparable(name => File.ReadAllText(Path.Combine(folder, name))) == Comparable(name => files[name]);
        }
        catch (Exception e) when (e is FileNotFoundException or DirectoryNotFoundException)
        {
            return false;
        }
    }

    // The files of each case's folder. Those of the version's own folder have the name "".
    private async Task<Dictionary<string, Dictionary<string, string>>> GenerateAsync(string version)
    {
        Dictionary<string, Dictionary<string, string>> folders = [];
        foreach (RealKubeadmCase golden in RealKubeadmCase.Of(version))
        {
            string root = NewRoot(golden.Config);
            string[] certificates = golden.HasCertificates ? [KubeadmCertificates.CaName, .. KubeadmCertificates.LeafNames] : [];
            Dictionary<string, string> files = folders[golden.Name] = new() { ["config.yaml"] = golden.Config };
            files["images-list.txt"] = await AcceptAsync(version, root);
            foreach (string name in certificates)
            {
                await RunAsync(version, root, "kubeadm init phase certs " + name.Replace('/', '-'));
                files[$"pki/{name}.crt"] = File.ReadAllText($"{root}/etc/kubernetes/pki/{name}.crt");
            }

            await RunAsync(version, root, "kubeadm init phase etcd local");
            files["etcd.yaml"] = File.ReadAllText($"{root}/etc/kubernetes/manifests/etcd.yaml");
        }

        folders[""] = new() { ["external-etcd-minimum.txt"] = await MinimumExternalEtcdAsync(version) + "\n" };
        if (RealKubeadmCase.ExternalConfig(version) is { } external)
        {
            folders[""]["external-config.yaml"] = external;
            folders[""]["images-list-external.txt"] = await AcceptAsync(version, NewRoot(ControlPlaneNode(version) + external));
        }

        return folders;
    }

    // Checks that kubeadm accepts the configuration, and returns its image list. kubeadm only warns about an unknown field.
    private static async Task<string> AcceptAsync(string version, string root)
    {
        (string images, string warnings) = await RunAsync(version, root, "kubeadm config images list");
        Assert.DoesNotMatch("unknown field|error unmarshaling|Ignored", warnings);
        return images;
    }

    // kubeadm names its minimum when the preflight check meets an etcd that is too old.
    private async Task<string> MinimumExternalEtcdAsync(string version)
    {
        string root = NewRoot(ControlPlaneNode(version) + $$$"""
            apiVersion: {{{ApiOf(version)}}}
            kind: ClusterConfiguration
            kubernetesVersion: v{{{version}}}
            etcd: {external: {endpoints: ["http://127.0.0.1:2379"]}}
            """);
        File.WriteAllText($"{root}/version", """{"etcdserver":"3.0.0","etcdcluster":"3.0.0"}""");
        (_, string errors) = await RunAsync(
            version, root, "busybox ip link set lo up; busybox httpd -p 127.0.0.1:2379 -h \"$root\"; ! kubeadm init phase preflight");
        Match minimum = Regex.Match(errors, @"only supports external etcd version >= (\S+)\. ");
        Assert.True(minimum.Success, errors);
        return minimum.Groups[1].Value;
    }

    // Without a network, kubeadm cannot find the node's address by itself.
    private static string ControlPlaneNode(string version) => $$"""
        apiVersion: {{ApiOf(version)}}
        kind: InitConfiguration
        nodeRegistration: {name: cp0}
        localAPIEndpoint: {advertiseAddress: 10.0.0.10}
        ---

        """;

    private static string ApiOf(string version)
        => "kubeadm.k8s.io/" + KubernetesReleases.Find(KubernetesVersion.Parse(version)).ApiVersions[^1];

    private string NewRoot(string config)
    {
        string root = _work.CreateSubdirectory(Path.GetRandomFileName()).FullName;
        File.WriteAllText($"{root}/config.yaml", config);
        return root;
    }

    // --rootfs keeps kubeadm's files in the folder. The namespaces remove the network and stop what the script leaves running.
    private static Task<(string Output, string Errors)> RunAsync(string version, string root, string script)
        => RunAsync(new ProcessStartInfo(
            "unshare",
            [
                .. Environment.IsPrivilegedProcess ? Array.Empty<string>() : ["--map-root-user"], "--net", "--pid",
                "--fork", "--kill-child", "sh", "-ec",
                "root=$1; kubeadm() { \"$0\" --rootfs \"$root\" \"$@\" --config /config.yaml; }; " + script, ProgramOf(version), root,
            ]));

    private async Task DownloadAsync(string conda, string version)
    {
        string program = ProgramOf(version);
        if (File.Exists(program))
        {
            return;
        }

        string prefix = Path.Combine(_work.FullName, "conda-" + version);
        await RunAsync(new ProcessStartInfo(
            conda,
            ["create", "-q", "-y", "-p", prefix, "--override-channels", "-c", "conda-forge", "--no-deps", "kubernetes-node==" + version])
        {
            Environment = { ["CONDA_PKGS_DIRS"] = Path.Combine(_work.FullName, "packages") },
        });

        // Renamed into place, so that an interrupted run leaves no partial program under the final name.
        Directory.CreateDirectory(Path.GetDirectoryName(program)!);
        string partial = $"{program}.{_work.Name}";
        File.Copy($"{prefix}/bin/kubeadm", partial);
        File.Move(partial, program, overwrite: true);
    }

    private static async Task<(string Output, string Errors)> RunAsync(ProcessStartInfo start)
    {
        CancellationToken token = TestContext.Current.CancellationToken;
        start.RedirectStandardOutput = start.RedirectStandardError = true;
        using Process process = Process.Start(start)!;
        using CancellationTokenRegistration stop = token.Register(() => process.Kill(entireProcessTree: true));
        string[] texts = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(token), process.StandardError.ReadToEndAsync(token));
        await process.WaitForExitAsync(token);
        Assert.True(
            process.ExitCode == 0,
            $"{start.FileName} {string.Join(' ', start.ArgumentList)} exited with {process.ExitCode}:\n{texts[0]}{texts[1]}");
        return (texts[0], texts[1]);
    }

    private static string ProgramOf(string version) => Path.Combine(Cache, version, "kubeadm");

    private static string? OnPath(string program)
        => (Environment.GetEnvironmentVariable("PATH") ?? "")
            .Split(Path.PathSeparator).Select(folder => Path.Combine(folder, program)).FirstOrDefault(File.Exists);
}
