using EtcdHa.Async;
using EtcdHa.Completion;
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
/// <para>If the YAML file already exists and describes the same topology, it is not changed. If the file describes a different topology,
/// use -Force to update it. The cmdlet then edits the file in place and keeps the file's comments and line endings.</para>
/// <para>If the file describes the same cluster, it keeps what commands have recorded and the topology lacks: the cluster's ID, UID and
/// token, the CA key host, the control plane hosts and the backup schedule. If -Force replaces the identity, a warning shows the old
/// one.</para>
/// <para>If the topology has no file yet, this file becomes its Path. Later commands that get the same variable record the cluster's
/// identity and their changes in the file. A topology that already has a file keeps it, and the export is only a copy.</para>
/// <para>If the topology already uses a staging folder that is not next to the file, the file's field stagingDir names that folder.</para>
/// </remarks>
/// <example>
/// <summary>Write a topology file</summary>
/// <code>New-EtcdTopology infra0=10.0.0.6, infra1=10.0.0.7, infra2=10.0.0.8 | Export-EtcdTopology ./etcd.yaml</code>
/// <para>Writes the file. Add -Force to update an existing file that describes another topology.</para>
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
            EtcdTopology topology = WithStagingFolder(old is null ? Topology : TopologyStore.WithRecorded(Topology, old), file);
            TopologyFiles.Export(topology, file, withSchema: !NoSchema, Force);
            EtcdTopology saved = TopologyFiles.Load(file);
            if (!File.Exists(Topology.Path) || TopologyStore.IsStagedCopy(Topology))
            {
                (TopologyTransformationAttribute.ResultsOf(Topology)?.Topology ?? Topology).Bind(file, saved.StagingDir);
            }

            WarnAboutIdentity(old, topology);
            WarnAboutSans(old, topology);
            WarnAboutStaging(old, saved);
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

    // Returns the topology with the stagingDir that leads from the file to the folder that the topology uses now.
    private EtcdTopology WithStagingFolder(EtcdTopology topology, string file)
    {
        var used = new StagingFolder(FilePaths.New(this, MemberCommand.DefaultStagingOf(Topology)));
        string beside = System.IO.Path.Join(System.IO.Path.GetDirectoryName(file), CommandText.StagingName);
        string former = FilePaths.New(this, TopologyFiles.TryLoad(file)?.StagingDir ?? beside);
        bool isOwn;
        if (TopologyFiles.TryLoad(used.TopologyPath) is { } staged)
        {
            // Without a file, only the current location suggests the folder. It may be that of an earlier cluster on the same hosts.
            EtcdTopology recorded = topology.Path == file ? topology : TopologyStore.WithRecorded(topology, staged);
            isOwn = TopologyStore.IsSameCluster(staged, recorded)
                && (topology.Path is not null || recorded.InitialClusterToken == staged.InitialClusterToken);
            topology = isOwn ? recorded : topology;
        }
        else
        {
            isOwn = File.Exists(used.CaCertificatePath) && !Directory.Exists(former);
        }

        if (!isOwn || Topology.StagingDir is not null)
        {
            return topology;
        }

        return topology with { StagingDir = used.Path == beside || used.TopologyPath == file ? null : used.Path };
    }

    private void WarnAboutStaging(EtcdTopology? old, EtcdTopology saved)
    {
        string former = FilePaths.New(this, MemberCommand.DefaultStagingOf(old ?? saved with { StagingDir = null }));
        string current = FilePaths.New(this, MemberCommand.DefaultStagingOf(saved));
        if (former != current && new StagingFolder(former).HasCertificates)
        {
            this.Warn($"Commands that read {saved.Path} use the staging folder {current}, and not the certificates in {former}. To change "
                + "that, edit stagingDir in the file.");
        }
    }
}
