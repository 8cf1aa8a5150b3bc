using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>Saves a topology to a YAML file that you can edit and store in git.</summary>
/// <remarks>
/// <para>The file is UTF-8 without a byte order mark, with LF line endings and a fixed key order. It contains only values that differ from
/// the defaults, and no secrets. The same topology always produces the same file.</para>
/// <para>Unless you use -NoSchema, the cmdlet also writes the JSON schema etcd-topology.schema.json to the same folder. Text editors can
/// use the schema to validate the YAML file.</para>
/// <para>If the YAML file already exists and describes the same topology, it is not changed. A changed variable updates its own file,
/// unless that file has changed too. To update any other file, use -Force. The cmdlet edits the file in place, and keeps its comments and
/// line endings.</para>
/// <para>If the file describes the same cluster, it keeps what commands have recorded and the topology lacks: the cluster's ID, UID and
/// token, the CA key host, the control plane hosts and the backup schedule. If -Force replaces the identity, a warning shows the old
/// one. To build a new cluster on the same hosts, use Uninstall-EtcdCluster -ForgetIdentity.</para>
/// <para>If the topology has no file yet, this file becomes its Path. Later commands that get the same variable record the cluster's
/// identity and their changes in the file. A topology that already has a file keeps it, and the export is only a copy.</para>
/// <para>The variable keeps a staging folder that it already uses. Commands that read the file use etcd-staging next to the file, so
/// a warning says if that is another folder.</para>
/// </remarks>
/// <example>
/// <summary>Write a topology file</summary>
/// <code>New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 | Export-EtcdTopology ./etcd.yaml</code>
/// <para>Writes the file. Add -Force to update an existing file that describes another topology.</para>
/// </example>
/// <example>
/// <summary>Change a setting</summary>
/// <code>$topology = Import-EtcdTopology ./etcd.yaml; $topology.ExtraArgs['quota-backend-bytes'] = 8GB;
/// $topology | Export-EtcdTopology ./etcd.yaml</code>
/// <para>The properties take the same values as the parameters of New-EtcdTopology. Install-EtcdCluster then applies the change.</para>
/// </example>
[Cmdlet(VerbsData.Export, "EtcdTopology", SupportsShouldProcess = true)]
[OutputType(typeof(FileInfo))]
public sealed class ExportEtcdTopologyCommand : PSCmdlet
{
    /// <summary>The topology to save.</summary>
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true), ValidateNotNull]
    [TopologyTransformation]
    public EtcdTopology Topology { get; set; } = null!;

    /// <summary>The path of the file. Wildcards are not expanded.</summary>
    [Parameter(Mandatory = true, Position = 0), Alias("LiteralPath"), ValidateNotNullOrEmpty]
    public string Path { get; set; } = "";

    /// <summary>Skips writing the JSON schema, etcd-topology.schema.json, next to the topology file.</summary>
    [Parameter]
    public SwitchParameter NoSchema { get; set; }

    /// <summary>Updates an existing topology file even if the file describes a different topology.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <summary>Returns the topology file that was written.</summary>
    [Parameter]
    public SwitchParameter PassThru { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
        this.Require(Path, () =>
        {
            string file = FilePaths.New(this, Path);
            if (!this.ConfirmChange(file, "Write the topology"))
            {
                return;
            }

            if (TopologySecrets.AreIn(Topology))
            {
                this.Warn(
                    $"{file}: SSH passwords and passphrases are not saved in a topology file. Pass them to later commands with "
                    + "-Credential, -SudoPassword or -KeyPassphrase.");
            }

            EtcdTopology? old = TopologyFiles.TryLoad(file);
            EtcdTopology topology = old is null ? Topology : TopologyResolver.ResolveExported(Topology, old);
            var used = new StagingFolder(FilePaths.New(this, MemberCommand.DefaultStagingOf(Topology)));
            EtcdTopology? staged = WithStagedRecords(topology, used, file);
            topology = staged ?? topology;
            bool isOwnEdit = old is not null && TopologyFiles.IsUnchangedSince(Topology, old);
            TopologyFiles.Export(topology, file, withSchema: !NoSchema, Force || isOwnEdit);

            string beside = MemberCommand.StagingFolderAt(file);
            bool hasOnlyCa = !File.Exists(used.TopologyPath) && File.Exists(used.CaCertificatePath) && !Directory.Exists(beside);
            string? kept = (staged is not null || hasOnlyCa) && used.Path != beside ? used.Path : null;
            bool binds = !File.Exists(Topology.Path) || StagedTopology.IsFileOf(Topology);
            EtcdTopology variable = TopologyTransformationAttribute.ResultsOf(Topology)?.Topology ?? Topology;
            if (binds)
            {
                variable.Bind(file, kept);
            }

            if (variable.Path == file)
            {
                variable.FileText = TopologyFiles.Load(file).FileText;
            }

            WarnAboutIdentity(old, topology);
            WarnAboutSans(old, topology);
            if (Force && Topology.ClusterId is null && topology.ClusterId is not null && staged is null)
            {
                NoteKeptIdentity(topology with { Path = file }, beside);
            }

            if (kept is not null && (binds || !Directory.Exists(beside)))
            {
                this.Warn($"The cluster's certificates are in {kept}, but commands that read {file} use {beside}. Move the folder there, "
                    + "or specify -StagingPath.");
            }

            WriteVerbose($"{file}: written");
            if (PassThru)
            {
                FilePaths.Write(this, file);
            }
        });
    }

    private void WarnAboutIdentity(EtcdTopology? old, EtcdTopology saved)
    {
        bool losesId = old?.ClusterId is not null && old.ClusterId != saved.ClusterId;
        bool losesUid = old?.ClusterUid is not null && old.ClusterUid != saved.ClusterUid;
        if (losesId || losesUid)
        {
            this.Warn($"{old!.Path} no longer has the identity of the cluster {old}: clusterId {old.ClusterId ?? "none"}, clusterUid "
                + $"{old.ClusterUid ?? "none"}, initialClusterToken {old.InitialClusterToken ?? "none"}. If that cluster still exists and "
                + "has no other topology file, import it with Import-EtcdCluster.");
        }
    }

    // Without a staging folder, the operator may have meant to start again.
    private void NoteKeptIdentity(EtcdTopology saved, string staging) => this.Show(
        $"{saved.Path} keeps the identity of the cluster {saved.ClusterId}. If you have uninstalled that cluster and want a new, empty "
            + "one, run:" + CommandText.NewCluster(saved, staging),
        MyInvocation.MyCommand.Name);

    // Update-EtcdCertificate -AddSan records SANs that the exporting script does not know.
    private void WarnAboutSans(EtcdTopology? old, EtcdTopology saved)
    {
        if (old?.ClusterId is not null && old.ClusterId == saved.ClusterId && SansOf(old).Except(SansOf(saved)).ToArray() is [_, ..] lost)
        {
            this.Warn($"{old.Path} no longer has the SANs {string.Join(", ", lost)}. The next installation removes them from the hosts.");
        }

        static IEnumerable<string> SansOf(EtcdTopology topology) => topology.ServerCertSans.Concat(topology.PeerCertSans)
            .Concat(topology.Members.SelectMany(member => member.ServerCertSans.Concat(member.PeerCertSans)));
    }

    // Returns the topology with the token and the identity that the folder has recorded; null if the folder is not this cluster's.
    private static EtcdTopology? WithStagedRecords(EtcdTopology topology, StagingFolder folder, string file)
    {
        if (TopologyFiles.TryLoad(folder.TopologyPath) is not { } staged)
        {
            return null;
        }

        EtcdTopology recorded = topology.Path == file ? topology : TopologyResolver.ResolveExported(topology, staged);

        // Without a file, only the current location suggests the folder. It may be that of an earlier cluster on the same hosts.
        bool isRecognized = topology.Path is not null || recorded.InitialClusterToken == staged.InitialClusterToken;
        return isRecognized && TopologyComparison.IsSameCluster(staged, recorded) ? recorded : null;
    }
}
