using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Configuration.Yaml;
using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Documents.StaticPods;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Import;

/// <summary>
/// Takes the edits in staged files into the topology. Each file is read as a topology before and after its edit, and only the difference
/// is applied. Settings that were changed in the topology after the file was generated are therefore kept.
/// </summary>
internal static class EditImport
{
    /// <summary>Saves the edits in the topology file and in the staging folder, and generates the edited files again.</summary>
    /// <exception cref="EtcdStagingException"><c>StagedEditUnsupported</c>, <c>TopologyFileUnwritable</c>. Nothing was changed.</exception>
    /// <exception cref="EtcdTopologyException">An edited file is invalid, or makes the topology invalid.</exception>
    public static EtcdTopology Run(EtcdTopology topology, string stagingPath, Action<Message> warn)
    {
        IReadOnlyList<StagedEdit> edits = StagedEdit.Find(topology, stagingPath);
        if (edits.Count == 0)
        {
            return topology;
        }

        // The staged copy of the topology belongs to no member. If it was edited, it comes first in the list.
        Difference[] differences = [.. edits.Where(edit => edit.Member is not null).Select(edit => Read(topology, edit, warn))];
        EtcdTopology? copy = edits[0].Member is null ? ReadCopy(topology, edits[0]) : null;
        ValidatedTopology imported = TopologyRules.Validate(Apply(copy ?? topology, differences));
        foreach (Difference difference in differences)
        {
            RequireApplied(difference, imported.Topology);
        }

        foreach (string warning in imported.Warnings)
        {
            warn(warning);
        }

        // The topology file comes first, because the edits exist nowhere else once the staged files are overwritten.
        if (topology.Path is not null)
        {
            TopologyRecorder.EditFile(topology, stagingPath, file => Apply(copy ?? file, differences));
        }

        foreach (StagedEdit edit in edits)
        {
            edit.Overwrite(imported.Topology, stagingPath);
        }

        return imported.Topology;
    }

    // The edited copy replaces the topology, so it must not be older than the topology.
    private static EtcdTopology ReadCopy(EtcdTopology topology, StagedEdit edit)
    {
        if (StagedTopology.Text(topology) != edit.Original)
        {
            throw Unsupported(edit, "the topology has also changed since this file was generated.");
        }

        return TopologyFiles.Load(edit.Path) with { Path = topology.Path, KeptStagingPath = topology.KeptStagingPath };
    }

    private static Difference Read(EtcdTopology topology, StagedEdit edit, Action<Message> warn)
    {
        ValidatedTopology before = ReadText(topology, edit, edit.Original);
        ValidatedTopology after = ReadText(topology, edit, edit.Text.TrimStart('\uFEFF'));
        foreach (string warning in after.Warnings.Except(before.Warnings).Except(TopologyRules.Validate(after.Topology).Warnings))
        {
            warn(warning);
        }

        if (edit.Kind == GeneratedFile.KubeadmConfig && StateIn(edit.Original) != StateIn(edit.Text))
        {
            throw Unsupported(edit, "initial-cluster-state is no setting. Install-EtcdCluster -DisableBootstrap changes it on the hosts.");
        }

        if (edit.Kind == GeneratedFile.KubeadmConfig && ConfigIn(edit.Text).HasPatches)
        {
            throw Unsupported(edit, "it names a folder with patches on the host. Put these patches in the topology's field 'patches'.");
        }

        if (!after.Topology.Members.Any(member => member.Name == edit.Member!.Name))
        {
            throw Unsupported(edit, "it renames the member.");
        }

        return new(edit, before.Topology, after.Topology);

        KubeadmConfigFile ConfigIn(string text) => KubeadmConfigReader.Read(text.TrimStart('\uFEFF'), edit.Path);

        string? StateIn(string text)
            => ConfigIn(text).Config.ExtraArgs.LastOrDefault(argument => argument.Name == "initial-cluster-state")?.Value;
    }

    private static ValidatedTopology ReadText(EtcdTopology topology, StagedEdit edit, string text)
    {
        if (edit.Kind == GeneratedFile.KubeadmConfig)
        {
            return KubeadmConfigImport.Read([new(edit.Path, text)]);
        }

        EtcdMember member = edit.Member!;
        string clientUrls = ObservedPod.Read(text)?.Flags.LastOrDefault(flag => flag.Name == EtcdUrls.AdvertiseClientFlag)?.Value
            ?? member.ClientUrl(topology);
        var observed = new ObservedMember(edit.Path, member.Name, [member.PeerUrl(topology)], clientUrls.Split(','), text)
        {
            PeerCertSans = [member.Address],
        };
        return ManifestImport.Read([observed], new()
        {
            KubernetesVersion = topology.KubernetesVersion,
            KubeadmApiVersion = KubeadmApiVersions.Of(topology),
            EtcdVersion = topology.ImageTag,
            AbsentMembers = [.. topology.Members.Where(m => m != member).Select(m => (m.Name, m.PeerUrl(topology)))],
        });
    }

    // Refuses an edit that Apply does not know, such as a new address, and an edit that another file contradicts.
    private static void RequireApplied(Difference difference, EtcdTopology imported)
    {
        StagedEdit edit = difference.Edit;
        EtcdTopology applied = Apply(difference.Before, [difference]);
        string result = StagedEdit.Generate(edit.Kind, applied, difference.MemberOf(applied));
        string desired = edit.Kind == GeneratedFile.Manifest
            ? YamlJson.Write(EtcdPod.JsonOf(edit.Text))
            : StagedEdit.Generate(edit.Kind, difference.After, difference.MemberOf(difference.After));
        if (!result.Split('\n').ToHashSet().SetEquals(desired.Split('\n')))
        {
            string remaining = TextDiff.Unified(result, desired).TrimEnd();
            throw Unsupported(edit, $"this part changes the identity or the ports of a member:\n{remaining}");
        }

        if (!TopologyComparison.AreEqual(WithSettings(imported, difference), imported))
        {
            throw Unsupported(edit, "another file sets a different value for a setting of the whole cluster.");
        }
    }

    private static EtcdTopology Apply(EtcdTopology topology, Difference[] differences)
    {
        topology = differences.Aggregate(topology, WithSettings);
        var arguments = Merge((t, m) => t.For(m).ExtraArgs, t => t.ExtraArgs, m => m.ExtraArgs, argument => argument.Name);
        var variables = Merge((t, m) => t.For(m).ExtraEnvs, t => t.ExtraEnvs, m => m.ExtraEnvs, variable => variable.Name);
        var omitted = Merge((t, m) => t.For(m).OmitArgs, t => t.OmitArgs, m => m.OmitArgs, flag => flag);
        var server = Merge((t, m) => [.. m.ServerCertSans.Union(t.ServerCertSans)], t => t.ServerCertSans, m => m.ServerCertSans, s => s);
        var peer = Merge((t, m) => [.. m.PeerCertSans.Union(t.PeerCertSans)], t => t.PeerCertSans, m => m.PeerCertSans, s => s);

        // The patches that are read from a manifest include the effect of the topology's patches, so they replace them.
        var patches = Merge((t, m) => t.For(m).Patches, t => t.Patches, m => m.Patches, patch => patch.Patch, replaces: true);
        return topology with
        {
            ExtraArgs = arguments.Shared,
            ExtraEnvs = variables.Shared,
            OmitArgs = omitted.Shared,
            ServerCertSans = server.Shared,
            PeerCertSans = peer.Shared,
            Patches = patches.Shared,
            Members =
            [
                .. topology.Members.Select(member => member with
                {
                    ExtraArgs = arguments.Own[member.Name],
                    ExtraEnvs = variables.Own[member.Name],
                    OmitArgs = omitted.Own[member.Name],
                    ServerCertSans = server.Own[member.Name],
                    PeerCertSans = peer.Own[member.Name],
                    Patches = patches.Own[member.Name],
                }),
            ],
        };

        MemberLists<T> Merge<T>(
            Func<EtcdTopology, EtcdMember, IReadOnlyList<T>> all, Func<EtcdTopology, IReadOnlyList<T>> shared,
            Func<EtcdMember, IReadOnlyList<T>> own, Func<T, string> name, bool replaces = false)
        {
            Dictionary<string, IReadOnlyList<T>> desired = topology.Members.ToDictionary(m => m.Name, m => all(topology, m));
            Dictionary<string, T[]> addedTo = [];
            bool isChanged = false;
            foreach (Difference difference in differences)
            {
                string member = difference.Edit.Member!.Name;
                IReadOnlyList<T> before = all(difference.Before, difference.MemberOf(difference.Before));
                IReadOnlyList<T> after = all(difference.After, difference.MemberOf(difference.After));
                T[] added = [.. after.Except(before)];
                T[] removed = [.. before.Except(after)];
                T[] earlier = addedTo.GetValueOrDefault(member, []);
                bool contradictsOtherFile = added.Except(earlier).Any(item => HasSameName(earlier, item));
                if (contradictsOtherFile)
                {
                    throw Unsupported(difference.Edit, $"the kubeadmcfg.yaml of {member} sets a different value.");
                }

                addedTo[member] = added;
                if (added.Length + removed.Length > 0)
                {
                    isChanged = true;
                    IEnumerable<T> kept = desired[member].Except(removed).Where(item => !HasSameName(added, item));
                    desired[member] = replaces ? after : [.. kept, .. added];
                }
            }

            return isChanged
                ? MemberLists<T>.Split(topology, desired, own, name)
                : new(shared(topology), topology.Members.ToDictionary(m => m.Name, own));

            bool HasSameName(T[] items, T item) => items.Any(other => name(other) == name(item));
        }
    }

    private static EtcdTopology WithSettings(EtcdTopology topology, Difference difference)
    {
        return topology with
        {
            KubernetesVersion = Pick(t => t.KubernetesVersion),
            KubeadmApiVersion = Pick(t => t.KubeadmApiVersion),
            ImageRepository = Pick(t => t.ImageRepository),
            ImageName = Pick(t => t.ImageName),
            ImageTag = Pick(t => t.ImageTag),
            ImageDigest = Pick(t => t.ImageDigest),
            DataDir = Pick(t => t.DataDir),
            CertificatesDir = Pick(t => t.CertificatesDir),
            EncryptionAlgorithm = Pick(t => t.EncryptionAlgorithm),
            CertificateValidityPeriod = Pick(t => t.CertificateValidityPeriod),
            CaCertificateValidityPeriod = Pick(t => t.CaCertificateValidityPeriod),
            HealthCheckTimeout = Pick(t => t.HealthCheckTimeout),
        };

        T Pick<T>(Func<EtcdTopology, T> setting)
        {
            bool isEdited = !Equals(setting(difference.Before), setting(difference.After));
            return isEdited ? setting(difference.After) : setting(topology);
        }
    }

    private static EtcdStagingException Unsupported(StagedEdit edit, string reason)
        => new(EtcdError.StagedEditUnsupported, edit.Path, (Message)reason);

    private sealed record Difference(StagedEdit Edit, EtcdTopology Before, EtcdTopology After)
    {
        public EtcdMember MemberOf(EtcdTopology topology) => topology.Members.First(member => member.Name == Edit.Member!.Name);
    }
}
