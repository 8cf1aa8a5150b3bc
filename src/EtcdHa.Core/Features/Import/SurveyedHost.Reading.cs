using System.Buffers.Text;
using System.Text;
using EtcdHa.Core.Cluster.Facts;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Features.Install;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.ControlPlane;
using EtcdHa.Core.Host.DataDirectory;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Files;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Import;

// The queries that read a host, for a refresh and for a first import.
internal sealed partial record SurveyedHost
{
    private const string StoppedApiServer = StoppedControlPlane.RestoreFolder + "/kube-apiserver.yaml";

    // An etcd counts as stacked if the host's API server connects to it through a loopback address.
    private const string EtcdServersScript = $"""
        api_server=/etc/kubernetes/manifests/kube-apiserver.yaml
        [ -e "$api_server" ] || api_server={StoppedApiServer}
        sed -n "s/^ *- *[\"']*--etcd-servers=\([^\"' ]*\).*/etcd-servers|\1/p" "$api_server" 2>/dev/null || :

        """;

    // Prints a certificate file without any private key in it, so that the key never leaves the host.
    private const string CertificateFunction = """
        certificate_text() {
            printf 'certificate|%s\n' "$({
                if grep -q 'PRIVATE KEY' "$1"; then sed '/PRIVATE KEY/,/PRIVATE KEY/d' "$1"; else cat "$1"; fi
            } 2>/dev/null | base64 -w0)"
        }

        """;

    /// <summary>Inspects the data directory and the ports that the topology gives the member. The host may have no etcd.</summary>
    public static async Task<SurveyedHost> InspectAsync(
        HostSession session, EtcdTopology topology, EtcdMember via, CancellationToken cancellationToken)
    {
        HostFacts facts = WithoutWorkloads(await session.QueryAsync(HostFacts.Query(topology, via), cancellationToken));
        string ca = via.PathOf(topology, KubeadmCertificates.CaCertificateFile);
        SurveyedHost host = Create(facts, facts.Etcd.Settings ?? EtcdCommandLine.Read([$"--trusted-ca-file={ca}"], [], []));
        return host with { Certificates = await host.ReadCertificatesAsync(session, cancellationToken) };
    }

    /// <summary>Finds the etcd on a host, whatever its paths and ports are, and the tool that manages it.</summary>
    /// <param name="mayGuess">Whether kubeadm's certificates are enough to assume a member.</param>
    /// <exception cref="EtcdHostException"><c>EtcdNotRunning</c>: nothing on the host describes a member.</exception>
    public static async Task<SurveyedHost> DiscoverAsync(
        HostSession session, EtcdMember via, bool mayGuess, CancellationToken cancellationToken)
    {
        SurveyedHost host = await FindEtcdAsync(session, via, mayGuess, cancellationToken)
            ?? throw new EtcdHostException(EtcdError.EtcdNotRunning, session.HostName) { Subject = session.HostName };

        // The first inspection has used the default paths. Only etcd's settings show where the data and the CA key are.
        // The queries take a member's paths from its extra arguments.
        List<EtcdNameValue> paths = [new("trusted-ca-file", host.CaPath)];
        if (host.Settings[WalVolume.Flag] is { } walDirectory)
        {
            paths.Add(new(WalVolume.Flag, walDirectory));
        }

        EtcdMember member = via with { ExtraArgs = [.. paths] };
        HostQuery<DataDirectoryState> data = DataDirectoryState.Query(host.TopologyForQueries, member);
        HostQuery<AppliedSettings> applied = AppliedSettings.Query(DefaultTopology, member);
        HostQuery<IReadOnlyDictionary<string, string>> texts = InstallFacts.TextsOf([KubeletOptions.DefaultConfigPath]);
        HostAnswer answer = await session.QueryAsync([data, applied, texts], cancellationToken);
        string? kubeletConfig = host.Service is null ? answer.Of(texts).GetValueOrDefault(KubeletOptions.DefaultConfigPath) : null;
        WalMetadata? ids = answer.Of(data).Metadata;
        return host with
        {
            ClusterId = ids is null ? null : EtcdIds.Hex(ids.Value.ClusterId),
            MemberId = ids is null ? null : EtcdIds.Hex(ids.Value.MemberId),
            AppliedSettings = answer.Of(applied),
            KubeletSetting = kubeletConfig is null ? null : KubeletFields.SettingsIn(kubeletConfig),
            Certificates = await host.ReadCertificatesAsync(session, cancellationToken),
        };
    }

    // Returns null if the host has neither a static pod nor a service.
    private static async Task<SurveyedHost?> FindEtcdAsync(
        HostSession session, EtcdMember via, bool mayGuess, CancellationToken cancellationToken)
    {
        HostQuery<HostFacts> query = HostFacts.Query(DefaultTopology with { Members = [via], InitialClusterTokenGenerated = true }, via);
        HostAnswer answer = await session.QueryAsync(
            [query, KubeletFacts.Query, KubeadmFile.Query, ManifestFolder.Query, new(EtcdServersScript)], cancellationToken);
        HostFacts facts = WithoutWorkloads(answer.Of(query));
        ManifestFolder? folder = answer.Of(ManifestFolder.Query);
        HostEtcd etcd = await MemberPod.WithManifestInUseAsync(session, DefaultTopology, facts.Etcd, folder, cancellationToken);
        if (ManifestOf(etcd) is null && etcd.All.Count == 0)
        {
            etcd = await WithManifestOfRestoreAsync(session, facts.Member, etcd, cancellationToken);
        }

        facts = facts with { Etcd = etcd };
        if (ManifestOf(etcd) is not null)
        {
            return FindStaticPod(facts, answer, moved: null);
        }

        // EtcdHa has kept no manifest of the member, but an operator or kubeadm may have moved one to another folder.
        MovedManifest? moved = await session.QueryAsync(MovedManifest.Query, cancellationToken);

        // A pod's container outlives its manifest while the kubelet is stopped.
        if (moved is not null && etcd.All.Any(process => process.Container.Length > 0))
        {
            return FindStaticPod(facts, answer, moved);
        }

        if (await FindServiceAsync(session, facts, cancellationToken) is { } service)
        {
            return service;
        }

        bool mayBeStaticPod = moved is not null || mayGuess || etcd.All.Any(process => process.IsInStaticPod);
        return mayBeStaticPod ? FindStaticPod(facts, answer, moved) : null;
    }

    private async Task<IReadOnlyDictionary<string, string>> ReadCertificatesAsync(HostSession session, CancellationToken cancellationToken)
    {
        IReadOnlyList<CertificateFile> files = CertificateFiles;
        string script = CertificateFunction + string.Concat(files.Select(file => $"certificate_text {PosixShell.Quote(file.Path)}\n"));
        string[] encoded = await session.QueryAsync(new HostQuery<string[]>(script, ReadAnswer), cancellationToken);

        // If the peers have a CA of their own, two files have the CA's name. The first that exists counts.
        Dictionary<string, string> certificates = [];
        foreach ((CertificateFile file, string base64) in files.Zip(encoded))
        {
            if (base64.Length > 0 && !certificates.ContainsKey(file.Name))
            {
                certificates[file.Name] = Pem.OnlyCertificates(Encoding.UTF8.GetString(Convert.FromBase64String(base64)));
            }
        }

        return certificates;

        string[] ReadAnswer(HostAnswer answer)
        {
            string[] values = answer.Values("certificate");
            if (values.Length != files.Count || !values.All(value => Base64.IsValid(value)))
            {
                throw answer.Unreadable();
            }

            return values;
        }
    }

    private static SurveyedHost Create(HostFacts facts, EtcdCommandLine settings)
        => new(facts.Member, facts.HostName, ManifestOf(facts.Etcd) ?? "", settings)
        {
            IsEtcdRunning = facts.Etcd.IsRunning,
            ForcesNewCluster = facts.Etcd.ForcesNewCluster || settings.ForcesNewCluster,
            HasApiServer = facts.HasApiServer,
            IsDataUnreadable = facts.Etcd.ReadFailure is not null,
            ClusterId = facts.ClusterId,
            MemberId = facts.MemberId,
            Records = facts.Records,
            Operations = facts.Operations,
            AppliedSettings = facts.AppliedSettings,
            KubeadmConfig = facts.KubeadmConfig,
            Config = KubeadmFile.TryRead(facts.KubeadmConfig, facts.HostName)?.Config,
        };

    private static string? ManifestOf(HostEtcd etcd) => etcd.Manifest ?? etcd.Stopped;

    // A Pod that has mounted the data directory can block a change, but its settings never describe the member.
    private static HostFacts WithoutWorkloads(HostFacts facts)
    {
        HostEtcd etcd = facts.Etcd with
        {
            All = [.. facts.Etcd.All.Where(process => process.Pod is null)],
            Own = [.. facts.Etcd.Own.Where(process => process.Pod is null)],
        };
        return facts with { Etcd = etcd };
    }

    // EtcdHa moves a manifest aside in a restore, and when a member leaves the host. Only in the first case does it describe a member.
    private static async Task<HostEtcd> WithManifestOfRestoreAsync(
        HostSession session, EtcdMember member, HostEtcd etcd, CancellationToken cancellationToken)
    {
        HostEtcd withManifest = etcd with { Stopped = await session.QueryAsync(KeptManifests.LastMovedAside, cancellationToken) };
        string? directory = withManifest.NextStart?["data-dir"];
        if (directory is null || !directory.StartsWith('/'))
        {
            return etcd;
        }

        RestoreRecord? restore =
            await session.QueryAsync(RestoreRecord.Query(DefaultTopology with { DataDir = directory }, member), cancellationToken);
        return restore is null ? etcd : withManifest;
    }

    // Returns null if neither a manifest, a process nor a certificate describes the member.
    private static SurveyedHost? FindStaticPod(HostFacts facts, HostAnswer answer, MovedManifest? moved)
    {
        HostEtcd etcd = facts.Etcd;
        if (moved is not null)
        {
            etcd = etcd with { Stopped = moved.Text };
        }

        CertificateDocument? peer = facts.Certificates.GetValueOrDefault(KubeadmCertificates.PeerName)?.Document;
        EtcdCommandLine? configured = etcd.NextStart ?? AssumedSettings.Read(ManifestOf(etcd) ?? "", peer);
        etcd = etcd with { Own = MemberPod.FindProcess(etcd, configured) };
        EtcdCommandLine? settings = etcd.Settings ?? configured;
        if (settings is null)
        {
            return null;
        }

        string? address = MemberUrl.Parse(settings["initial-advertise-peer-urls"] ?? "")?.Host;
        string? evidence = FindEvidenceOfKubeadm(etcd, answer, settings["name"]);
        return Create(facts with { Etcd = etcd }, settings) with
        {
            ManagedBy = evidence is null ? EtcdManager.EtcdHa : EtcdManager.Kubeadm,
            Evidence = evidence,
            KubeletVersion = answer.Of(KubeletFacts.Query).Version,
            KubeadmFile = KubeadmFile.Choose(answer.Of(KubeadmFile.Query), settings["name"] ?? "", address),
            Doubt = FindDoubt(etcd, moved),
        };
    }

    // Returns null if the member is not stacked.
    private static string? FindEvidenceOfKubeadm(HostEtcd etcd, HostAnswer answer, string? memberName)
    {
        string? servers = answer.Value("etcd-servers");
        if (servers is not null && servers.Split(',').Any(IsLoopback))
        {
            return "--etcd-servers=" + servers;
        }

        // Only the kubelet of a Kubernetes node has a kubeconfig. That of an external etcd host runs alone.
        if (etcd.Kubeconfig is not null)
        {
            return etcd.Kubeconfig;
        }

        if (servers is null)
        {
            return null;
        }

        // A migration points the API server at the new members, but the old member beside it is still stacked.
        MigrationRecord? migration = answer.Of(OperationRecord.Query).OfType<MigrationRecord>().FirstOrDefault();
        bool isOldMember = migration is not null && migration.NewMembers.All(member => new EtcdMember(member).Name != memberName);
        return isOldMember ? "its migration is unfinished" : null;
    }

    private static string? FindDoubt(HostEtcd etcd, MovedManifest? moved)
    {
        if (moved is not null)
        {
            return $"its manifest was missing, and {moved.Path} may be outdated";
        }

        if (ManifestOf(etcd) is null)
        {
            return "its manifest was missing";
        }

        if (etcd.NextStart is null)
        {
            return "its manifest was invalid";
        }

        return etcd.KeepsDataInContainer ? "its data directory was in no volume" : null;
    }

    private static async Task<SurveyedHost?> FindServiceAsync(HostSession session, HostFacts facts, CancellationToken cancellationToken)
    {
        EtcdProcess? process = facts.Etcd.All.FirstOrDefault(etcd => !etcd.IsInStaticPod);
        if (process is null)
        {
            bool isMemberInStaticPod = facts.Etcd.Own.Count > 0;
            return isMemberInStaticPod ? null : await FindStoppedServiceAsync(session, facts, cancellationToken);
        }

        ServiceSettings settings = await session.QueryAsync(ServiceSettings.Query(process), cancellationToken);
        var service = new SurveyedService(settings, WorkingDirectory: $"/proc/{process.Id}/cwd");
        SurveyedHost host = Create(facts with { KubeadmConfig = null }, process.Settings) with
        {
            IsEtcdRunning = true,
            ManagedBy = EtcdManager.Systemd,
            Service = service,
            Evidence = process.Unit ?? $"etcd runs, but {MemberItems.ManifestPath} does not exist",
        };
        string? directory = host.DataDirectory;
        if (directory.StartsWith("/proc/", StringComparison.Ordinal))
        {
            directory = await session.QueryAsync(RealPathQuery(directory), cancellationToken);
        }

        return host with { Service = service with { DataDirectory = directory } };
    }

    private static async Task<SurveyedHost?> FindStoppedServiceAsync(
        HostSession session, HostFacts facts, CancellationToken cancellationToken)
    {
        if (await session.QueryAsync(EtcdUnit.StoppedQuery, cancellationToken) is not { } unit)
        {
            return null;
        }

        StoppedService stopped = await session.QueryAsync(StoppedService.Query(unit.Name), cancellationToken);
        if (!MemberPod.HasTls(stopped.Settings))
        {
            // This is the unit of the distribution's package, which comes with etcdctl.
            return null;
        }

        var service = new SurveyedService(stopped.Service, stopped.WorkingDirectory) { Version = stopped.Version };
        SurveyedHost host = Create(facts with { KubeadmConfig = null }, stopped.Settings) with
        {
            ManagedBy = EtcdManager.Systemd,
            Service = service,
            Evidence = unit.Name,
        };
        return host with { Service = service with { DataDirectory = host.DataDirectory } };
    }

    // In a container, the link to the working directory has a path that means another directory on the host. The result is then null.
    private static HostQuery<string?> RealPathQuery(string directory) => new(
        $"""
        given={PosixShell.Quote(directory)}
        real=$(readlink -f -- "$given") || real=
        # shellcheck disable=SC3013
        if [ "$real" -ef "$given" ]; then printf 'real-path|%s\n' "$real"; fi
        """.ReplaceLineEndings("\n"),
        answer => answer.Value("real-path"));

    private static bool IsLoopback(string url) => MemberUrl.Parse(url)?.Host is "127.0.0.1" or "::1" or "localhost";
}
