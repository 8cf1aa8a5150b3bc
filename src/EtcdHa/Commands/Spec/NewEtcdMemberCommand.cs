using EtcdHa.Completion;
using EtcdHa.Core.Spec.Topology;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Describes one etcd member: its name, its address and how its host is reached.</summary>
/// <remarks>
/// <para>Nothing is contacted. The member is checked by kubeadm's and etcd's rules at once; pipe members into New-EtcdTopology.</para>
/// <para>Rows of a CSV file with the columns Name and Address bind as they are: Import-Csv hosts.csv | New-EtcdMember. An empty cell means
/// the default; several SANs are separated by ; in one.</para>
/// </remarks>
/// <example>
/// <summary>A member with an IPv4 address</summary>
/// <code>New-EtcdMember infra0 10.0.0.6 -SshTarget ubuntu@10.0.0.6</code>
/// <para>A member whose host is reached as user ubuntu.</para>
/// </example>
/// <example>
/// <summary>A member with an IPv6 address</summary>
/// <code>New-EtcdMember infra0 fd00:10::6 -ServerCertSan infra0.example.com</code>
/// <para>A member with an IPv6 address; its server certificate is also valid for a DNS name.</para>
/// </example>
/// <example>
/// <summary>Metrics on the member's own address</summary>
/// <code>New-EtcdMember infra0 10.0.0.6 -ExtraArg 'listen-metrics-urls=http://127.0.0.1:2381,http://10.0.0.6:2381'</code>
/// <para>Prometheus reaches etcd's metrics from outside of the host; the kubelet's probes go on using the first URL.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdMember")]
[OutputType(typeof(EtcdMember))]
public sealed class NewEtcdMemberCommand : PSCmdlet
{
    /// <summary>The object that the other parameters are taken from, such as a row of Import-Csv.</summary>
    [Parameter(ValueFromPipeline = true, DontShow = true)]
    public PSObject? InputObject { get; set; }

    /// <summary>The member's and node's name: an RFC 1123 subdomain in lower case, such as infra0.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true), ValidateNotNullOrEmpty]
    public string Name { get; set; } = "";

    /// <summary>IPv4 or IPv6 address by which the other members and the clients reach the host. Not a DNS name: etcd listens on addresses
    /// only; see DnsName.</summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [Alias("IPAddress", "HostAddress", "IP")]
    [ValidateNotNullOrEmpty]
    public string Address { get; set; } = "";

    /// <summary>DNS name for the member's advertised URLs, initial-cluster and certificates. Peers, clients and this workstation must be
    /// able to resolve it. Default: the address everywhere.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "the address")]
    public string? DnsName { get; set; }

    /// <summary>How the host is reached over SSH: [user@]host[:port], or an object of New-EtcdSshTarget. Default: the address, with the
    /// topology's SSH settings.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "the address")]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget? SshTarget { get; set; }

    /// <summary>Client port. Default: the topology's, 2379.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "the topology's")]
    public int? ClientPort { get; set; }

    /// <summary>Peer port. Default: the topology's, 2380.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "the topology's")]
    public int? PeerPort { get; set; }

    /// <summary>Metrics and probe port on loopback. Default: the topology's, 2381.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "the topology's")]
    public int? MetricsPort { get; set; }

    /// <summary>More subject alternative names of the server certificate: IP addresses, DNS names, *.wildcards.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("ServerCertSans"), CsvCell]
    public string[]? ServerCertSan { get; set; }

    /// <summary>More subject alternative names of the peer certificate.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("PeerCertSans"), CsvCell]
    public string[]? PeerCertSan { get; set; }

    /// <summary>Extra etcd arguments of this member, after the topology's and in place of those of the same name: a hashtable such as
    /// @{ 'listen-metrics-urls' = 'http://127.0.0.1:2381,http://10.0.0.6:2381' }, or texts name=value.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("ExtraArgs")]
    [ArgumentCompleter(typeof(EtcdFlagCompleter)), CsvCell(OfPairs = true), EtcdArgumentTransformation]
    public EtcdNameValue[]? ExtraArg { get; set; }

    /// <summary>Extra environment variables of this member's etcd container, in place of the topology's of the same name: NAME=value,
    /// @{ NAME = value }, or for a field of the pod @{ Name = 'POD_IP'; FieldPath = 'status.podIP' }. They need kubeadm's
    /// v1beta4.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("ExtraEnvs"), CsvCell(OfPairs = true), EtcdVariableTransformation]
    public EtcdEnvironmentVariable[]? ExtraEnv { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        this.Require(Name, RefuseUnreadColumns);
        var member = new EtcdMember(Name, Address)
        {
            DnsName = DnsName,
            SshTarget = SshTarget,
            ClientPort = ClientPort,
            PeerPort = PeerPort,
            MetricsPort = MetricsPort,
            ServerCertSans = ServerCertSan ?? [],
            PeerCertSans = PeerCertSan ?? [],
            ExtraArgs = ExtraArg ?? [],
            ExtraEnvs = ExtraEnv ?? [],
        };
        this.Require(Name, () => WriteObject(TopologyRules.ValidateMember(member)));
    }

    // PowerShell leaves out a property that does not fit its parameter, and the default would be taken without a word.
    private void RefuseUnreadColumns()
    {
        foreach (ParameterMetadata parameter in MyInvocation.MyCommand.Parameters.Values)
        {
            object? cell = parameter.Aliases.Prepend(parameter.Name)
                .Select(name => InputObject?.Properties[name]?.Value).FirstOrDefault(value => value is not null);
            string text = cell is null ? "" : LanguagePrimitives.ConvertTo<string>(cell).Trim();
            if (text.Length > 0 && GetType().GetProperty(parameter.Name) is { } property && property.GetValue(this) is null)
            {
                throw new EtcdTopologyException(EtcdError.MemberColumnInvalid, Name, parameter.Name, text);
            }
        }
    }
}
