using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Documents.Kubeadm;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;
using static EtcdHa.Commands.ParameterSets;

namespace EtcdHa.Commands;

/// <summary>Creates the etcd.external section of a control plane's kubeadm file.</summary>
/// <remarks>
/// <para>The cmdlet generates a kubeadm configuration document that contains the client URL of every member. The document also contains the
/// paths of three files on the control plane host: the etcd CA certificate, the API server's client certificate, and that certificate's
/// key. Add controlPlaneEndpoint and your other control plane settings to the document.</para>
/// <para>kubeadm refuses an external etcd that is older than a minimum version. That minimum can differ between kubeadm patch releases. If
/// the topology's etcd version is too old, the cmdlet writes a warning. The warning names a version that kubeadm accepts.</para>
/// <para>See about_EtcdHa_Install.</para>
/// </remarks>
/// <example>
/// <summary>Write the configuration to a file</summary>
/// <code>New-EtcdExternalConfig ./etcd.yaml ./kubeadm-config.yaml</code>
/// <para>Writes a configuration file. Pass this file to kubeadm init --config on the first control plane host.</para>
/// </example>
/// <example>
/// <summary>Show the configuration without writing a file</summary>
/// <code>(New-EtcdExternalConfig ./etcd.yaml -KubernetesVersion v1.34.9 -ApiVersion v1beta3).Content</code>
/// <para>The Kubernetes version of the control plane can differ from the version in the topology.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdExternalConfig", SupportsShouldProcess = true,
    DefaultParameterSetName = TopologyFirst)]
[OutputType(typeof(EtcdExternalConfig))]
public sealed class NewEtcdExternalConfigCommand : PSCmdlet
{
    private readonly List<EtcdTopology> _seen = [];

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true,
        ParameterSetName = TopologyFirst)]
    [Parameter(Mandatory = true, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true, ParameterSetName = TopologyPiped)]
    [ValidateNotNull, TopologyTransformation(SharesPosition = true, OtherIsYamlFile = true)]
    public EtcdTopology Topology { get; set; } = null!;

    /// <summary>
    /// The path of the file to write. Wildcards are not expanded. Without this parameter, the text is only returned in the Content
    /// property.
    /// </summary>
    [Parameter(Position = 1, ParameterSetName = TopologyFirst)]
    [Parameter(Position = 0, ParameterSetName = TopologyPiped)]
    [Alias("LiteralPath"), ValidateNotNullOrEmpty, PSDefaultValue(Help = "no file")]
    public string? Path { get; set => field = this.BindOnce(value); }

    /// <summary>The Kubernetes version of the control plane. The default is the version in the topology.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(KubernetesVersionCompleter))]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "from the topology")]
    public string? KubernetesVersion { get; set; }

    /// <summary>The kubeadm API version, v1beta3 or v1beta4. The default is the newest that the Kubernetes version supports.</summary>
    [Parameter]
    [ArgumentCompleter(typeof(KubeadmApiVersionCompleter))]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "the newest kubeadm API version that the Kubernetes version supports")]
    public string? ApiVersion { get; set; }

    /// <summary>The path of the etcd CA certificate on the control plane host.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string CaFile { get; set; } = ExternalConfigWriter.DefaultCaFile;

    /// <summary>The path of the API server's client certificate on the control plane host.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string CertFile { get; set; } = ExternalConfigWriter.DefaultCertFile;

    /// <summary>The path of the client certificate's key on the control plane host.</summary>
    [Parameter, ValidateNotNullOrEmpty]
    public string KeyFile { get; set; } = ExternalConfigWriter.DefaultKeyFile;

    /// <summary>Overwrites the output file if it already exists with different content. Requires -Path.</summary>
    [Parameter]
    public SwitchParameter Force { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.RequireValid(Topology);
        if (Path is null)
        {
            this.RefuseParameter(nameof(Force), "without -Path");
        }

        // The previous cmdlet may send one object per member. Write the configuration only once per cluster.
        if (_seen.Exists(t => TopologyComparison.AreEqual(t, Topology)))
        {
            return;
        }

        _seen.Add(Topology);
        this.Require(Topology, () =>
        {
            string version = KubernetesVersion ?? Topology.KubernetesVersion;
            EtcdExternalConfig config = ExternalConfigWriter.Write(Topology, version, ApiVersion, CaFile, CertFile, KeyFile);
            if (ExternalEtcdMinimum.Warning(Topology, version) is { } tooOld)
            {
                this.Warn(tooOld);
            }

            if (Path is null)
            {
                WriteObject(config);
                return;
            }

            string file = FilePaths.New(this, Path);
            if (this.ConfirmChange(file, "Write etcd.external"))
            {
                EtcdChange status = WorkstationFile.Write(config.Content, file, Force);
                WriteVerbose($"{file}: {status}");
                WriteObject(config with { Path = file, Status = status });
            }
        });
    }
}
