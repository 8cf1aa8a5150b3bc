using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Install;

/// <summary>
/// The staging folder's part of a plan: the files that exist, and the steps that create the missing ones. The steps use the same code as
/// cmdlets such as New-EtcdCertificateSet.
/// </summary>
internal sealed record StagedPlan(
    IReadOnlyList<WorkstationStep> Steps, IReadOnlyDictionary<string, StagedMemberPlan> Members, IReadOnlyList<string> Warnings)
{
    /// <summary>Inspects the staging folder, and plans the steps that create its missing files.</summary>
    /// <exception cref="EtcdCertificateException">A certificate in the staging folder is invalid or has expired.</exception>
    public static StagedPlan Inspect(
        EtcdTopology topology, IReadOnlyList<EtcdMember> members, string stagingPath, DateTimeOffset now, KeyPool? keys)
    {
        var folder = new StagingFolder(stagingPath) { Keys = keys };
        string[] configs = [.. members.Select(m => KubeadmConfigWriter.Write(topology, m))];
        EtcdCertificateAuthority? ca = folder.Ca.Find(now);
        folder.Ca.RequireSingleForNewCluster(topology);
        IReadOnlyList<string>[] missing = [.. members.Select(m => folder.Certificates(topology, m, now).ToIssue())];
        WorkstationStep?[] steps =
        [
            IsStaged(topology, stagingPath)
                ? null
                : Text("Write the topology", null, folder, folder.TopologyPath, StagedTopology.Text(topology)),
            .. members.Zip(configs, (m, config) => Text("Write kubeadmcfg.yaml", m, folder, folder.KubeadmConfigPath(m), config)),
            ca is not null ? null
                : new("Create certificate authority", null, folder.CaCertificatePath, EtcdChange.Created, "absent, with a new key")
                {
                    IsCertificate = true,
                    ApplyAsync = (time, token) =>
                    {
                        // Not checked while planning, because a restore stages its CA in an earlier phase.
                        folder.Ca.RequireCaOfExistingCluster(topology);
                        return folder.Ca.EnsureAsync(topology, time, token);
                    },
                },
            .. members.Zip(missing, (m, names) => Reissue(topology, m, folder, names) ?? Certificates(topology, m, folder, names)),
        ];
        return new StagedPlan(
            [.. steps.OfType<WorkstationStep>()],
            members.Select((m, i) => new StagedMemberPlan(m, configs[i], Files(m, missing[i])) { CaKeyHost = topology.CaKeyHost })
                .ToDictionary(m => m.Member.Name),
            ca is null ? [] :
                [.. CertificateChecks.CaWarnings(ca, topology.CertificateValidityPeriod, now), .. ExpiryWarnings(folder, members, now)]);

        IReadOnlyList<PlannedFile> Files(EtcdMember member, IReadOnlyList<string> missing)
        {
            bool IsMissing(string file)
                => file == KubeadmCertificates.CaKeyFile ? ca is null : missing.Contains(file[..^".crt".Length]);
            bool getsCaKey = StagedMember.GetsCaKey(stagingPath, topology, member);
            string[] all =
                [.. StagedMember.PlannedFiles(folder, member, getsCaKey).Union(KubeadmCertificates.FilesOf(getsCaKey).Where(IsMissing))];
            var staged = StagedMember.ReadFiles(folder, member, all.Where(f => !IsMissing(f)))
                .ToDictionary(f => f.RelativePath, f => f.Content);
            if (ca is not null && all.Any(f => f == KubeadmCertificates.CaCertificateFile && IsMissing(f)))
            {
                // The member's copy of the CA certificate does not exist yet, and will be identical to the original.
                staged[KubeadmCertificates.CaCertificateFile] = folder.Files.Read(folder.CaCertificatePath);
            }

            // A file that has not been generated yet has null content, so that the plan does not show an empty file. Without the cast, C#
            // would convert null to an empty ReadOnlyMemory.
            return
            [
                .. all.Select(f => new PlannedFile(
                    f, staged.TryGetValue(f, out ReadOnlyMemory<byte> bytes) ? (ReadOnlyMemory<byte>?)bytes : null)),
            ];
        }
    }

    /// <summary>Reads the members' files as they are, and plans no change.</summary>
    /// <exception cref="EtcdStagingException">A file is missing.</exception>
    public static StagedPlan Read(EtcdTopology topology, IReadOnlyList<EtcdMember> members, string stagingPath)
    {
        return new([], members.ToDictionary(member => member.Name, ReadMember), []);

        StagedMemberPlan ReadMember(EtcdMember member)
        {
            (IReadOnlyList<StagedFile> pki, string config) = StagedMember.Read(stagingPath, member, topology.HasCaKey(member));
            new StagingFolder(stagingPath).Ca.RequireSingleForNewCluster(topology, member);
            return new(member, config, PlannedFile.Of(pki));
        }
    }

    /// <summary>Runs the steps for the configurations, or those for the certificates. The CA comes before the members.</summary>
    public async Task ApplyAsync(bool isCertificate, DateTimeOffset now, Action<string> log, CancellationToken cancellationToken)
    {
        ILookup<bool, WorkstationStep> steps = Steps.Where(step => step.IsCertificate == isCertificate).ToLookup(s => s.Member is null);
        await Task.WhenAll(steps[true].Select(ApplyAsync));
        await Task.WhenAll(steps[false].Select(ApplyAsync));

        Task ApplyAsync(WorkstationStep step)
        {
            log($"{step.Action}: {step.Target}");
            return step.ApplyAsync(now, cancellationToken);
        }
    }

    /// <summary>
    /// Starts generating a new cluster's private keys in the background. Returns null if the staging folder already has certificates.
    /// </summary>
    public static KeyPool? BeginKeys(EtcdTopology topology, int members, string stagingPath)
        => new StagingFolder(stagingPath).HasCertificates
            ? null : new(topology.EncryptionAlgorithm, 1 + members * KubeadmCertificates.LeafNames.Count);

    // A cluster ID that only one of the two topologies has is ignored, because a new cluster's ID is saved outside the plan.
    private static bool IsStaged(EtcdTopology topology, string stagingPath)
    {
        if (StagedTopology.Find(stagingPath) is not { } copy)
        {
            return false;
        }

        bool lacksId = copy.ClusterId is null || topology.ClusterId is null;
        return lacksId && TopologyComparison.AreEqual(copy with { ClusterId = null }, topology with { ClusterId = null });
    }

    // The hosts already have the staged certificates, or will get them.
    private static IEnumerable<string> ExpiryWarnings(StagingFolder folder, IReadOnlyList<EtcdMember> members, DateTimeOffset now)
    {
        List<(string Name, DateTimeOffset Expiry)> expiring = [];
        foreach (EtcdMember member in members)
        {
            foreach (string name in KubeadmCertificates.LeafNames)
            {
                string? pem = folder.Files.ReadText(folder.CertificatePath(member, name));
                if (pem is not null && CertificateChecks.NotAfterOf(pem) is { } expiry
                    && expiry < now + CertificateReview.ExpiryWarningPeriod)
                {
                    expiring.Add(($"{member} {name}", expiry));
                }
            }
        }

        if (expiring.Count == 0)
        {
            return [];
        }

        return
        [
            $"Certificates expire within 30 days, the first on {CertificateChecks.Time(expiring.Min(c => c.Expiry))}: "
                + $"{string.Join(", ", expiring.Select(c => c.Name))}. Run Get-EtcdCluster for the command that renews them.",
        ];
    }

    private static WorkstationStep? Text(string action, EtcdMember? member, StagingFolder folder, string path, string after)
    {
        string? before = folder.Files.ReadText(path);
        return InitialClusterState.AreEquivalent(after, before) ? null
            : new(
                action, member, path,
                before is null ? EtcdChange.Created : EtcdChange.Updated,
                before is null ? "absent" : "content differs")
            {
                Before = before,
                After = after,
                ApplyAsync = (_, _) => Task.FromResult(folder.WriteGenerated(path, after)),
            };
    }

    // Like a renewal, this keeps the subjects. Returns null if none of the certificates exists.
    private static WorkstationStep? Reissue(EtcdTopology topology, EtcdMember member, StagingFolder folder, IReadOnlyList<string> names)
    {
        Dictionary<string, CertificateDocument> old = new(
            from name in names.Intersect(KubeadmCertificates.LeafNames)
            let document = StagedMember.ReadCertificate(folder, folder.CertificatePath(member, name))?.Document
            where document is not null
            select KeyValuePair.Create(name, document));
        string reason = $"{string.Join(", ", old.Keys)}, because the topology has other SANs or another key algorithm";
        return old.Count == 0 ? null
            : new("Reissue certificates", member, folder.CertificatesFolder(member), EtcdChange.Updated, reason)
            {
                IsCertificate = true,
                ApplyAsync = (time, token)
                    => new StagedCertificates(folder, topology, member, time) { Templates = old }.RenewAsync(names, token),
            };
    }

    private static WorkstationStep? Certificates(
        EtcdTopology topology, EtcdMember member, StagingFolder folder, IReadOnlyList<string> names)
    {
        bool isNew = KubeadmCertificates.LeafNames.All(n => names.Contains(n));
        return names.Count == 0 ? null
            : new WorkstationStep(
                "Create certificates", member, folder.CertificatesFolder(member),
                isNew ? EtcdChange.Created : EtcdChange.Updated,
                isNew ? "absent" : "absent: " + string.Join(", ", names))
            {
                IsCertificate = true,
                ApplyAsync = (time, token) => folder.Certificates(topology, member, time).EnsureAsync(CertificateReplacement.None, token),
            };
    }
}

/// <summary>A plan step that writes files, such as kubeadmcfg.yaml or certificates, to the staging folder.</summary>
internal sealed record WorkstationStep(string Action, EtcdMember? Member, string Target, EtcdChange Change, string Reason)
{
    /// <summary>The file's current content; null if it does not exist or is not a text file.</summary>
    public string? Before { get; init; }

    /// <summary>The file's new content; null if it is not a text file.</summary>
    public string? After { get; init; }

    /// <summary>Takes the current time. Checks the staging folder again, and creates only the files that are still missing.</summary>
    public required Func<DateTimeOffset, CancellationToken, Task> ApplyAsync { get; init; }

    /// <summary>Whether the step creates the CA or a member's certificates, rather than a configuration.</summary>
    public bool IsCertificate { get; init; }
}

/// <summary>The files that the plan copies from the staging folder to one member's host.</summary>
internal sealed record StagedMemberPlan(EtcdMember Member, string KubeadmConfig, IReadOnlyList<PlannedFile> Pki)
{
    /// <summary>The host that stores the CA key. For a new cluster, this host is chosen only after the hosts have been inspected.</summary>
    public string? CaKeyHost { get; init; }
}
