using System.Text.RegularExpressions;
using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Features.Install;
using EtcdHa.Errors;

namespace EtcdHa.Commands;

/// <summary>Defines a member for a topology: its name, address and SSH settings.</summary>
/// <remarks>
/// <para>The cmdlet validates the member against the rules of kubeadm and etcd. It does not connect to the member's host. To create a
/// topology, pipe the member definitions to New-EtcdTopology.</para>
/// <para>You can also create members from CSV rows that have the columns Name and Address: Import-Csv hosts.csv | New-EtcdMember. If a cell
/// is empty, the corresponding parameter keeps its default value. To list several SANs in one cell, separate them with semicolons.
/// Empty rows are skipped.</para>
/// </remarks>
/// <example>
/// <summary>Define a member with an IPv4 address</summary>
/// <code>New-EtcdMember infra0 10.0.0.6 -SshTarget ubuntu@10.0.0.6</code>
/// <para>SSH connects to the host as the user ubuntu.</para>
/// </example>
/// <example>
/// <summary>Define a member with an IPv6 address</summary>
/// <code>New-EtcdMember infra0 fd00:10::6 -ServerCertSans infra0.example.com</code>
/// <para>The member's server certificate will be valid for infra0.example.com as well as for the IPv6 address.</para>
/// </example>
/// <example>
/// <summary>Expose metrics on the member's address</summary>
/// <code>New-EtcdMember infra0 10.0.0.6 -ExtraArgs 'listen-metrics-urls=http://127.0.0.1:2381,http://10.0.0.6:2381'</code>
/// <para>Prometheus can then read the metrics from outside the host. The kubelet's probes still use the first URL,
/// http://127.0.0.1:2381.</para>
/// </example>
[Cmdlet(VerbsCommon.New, "EtcdMember")]
[OutputType(typeof(EtcdMember))]
public sealed partial class NewEtcdMemberCommand : PSCmdlet
{
    private readonly HashSet<string> _warnings = [];
    private int _row;

    /// <summary>
    /// A piped object, such as a row from Import-Csv. Its properties supply the values of parameters such as -Name and -Address.
    /// </summary>
    [Parameter(ValueFromPipeline = true, DontShow = true)]
    public PSObject? InputObject { get; set; }

    /// <summary>
    /// The name of the etcd member, such as infra0. The name is also used as kubeadm's node name, so it must be a valid lowercase DNS name
    /// (RFC 1123 subdomain).
    /// </summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipelineByPropertyName = true), AllowNull, AllowEmptyString]
    public string Name { get; set => field = value?.Trim() ?? ""; } = "";

    /// <summary>
    /// The IPv4 or IPv6 address that other members and clients use to reach the host. A DNS name is looked up once, on this computer, and
    /// becomes the default of -DnsName and -SshTarget. A loopback address is valid only if all members have one, for a demonstration
    /// without hosts.
    /// </summary>
    [Parameter(Mandatory = true, Position = 1, ValueFromPipelineByPropertyName = true)]
    [Alias("IPAddress", "HostAddress", "IP")]
    [AllowNull, AllowEmptyString]
    public string Address { get; set => field = value?.Trim() ?? ""; } = "";

    /// <summary>
    /// The DNS name to use in the member's advertised URLs, in etcd's initial-cluster argument, and in the member's certificates. Peers
    /// and clients must be able to resolve the name. By default, the member's IP address is used instead.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "the address")]
    public string? DnsName { get; set; }

    /// <summary>
    /// The SSH target of the host, as [user@]host[:port] or an object from New-EtcdSshTarget. The default is the member's address with the
    /// SSH settings of the topology.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("Ssh"), CsvCell, PSDefaultValue(Help = "the address")]
    [MadeBy(typeof(NewEtcdSshTargetCommand))]
    public EtcdSshTarget? SshTarget { get; set; }

    /// <summary>The SSH user of this member's host. It replaces the user in -SshTarget.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "from the topology")]
    public string? SshUser { get; set; }

    /// <summary>The SSH port of this member's host. It replaces the port in -SshTarget.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "from the topology")]
    public int? SshPort { get; set; }

    /// <summary>The client port. The default is the port in the topology, normally 2379.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "from the topology")]
    public int? ClientPort { get; set; }

    /// <summary>The peer port. The default is the port in the topology, normally 2380.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "from the topology")]
    public int? PeerPort { get; set; }

    /// <summary>The loopback port for metrics and probes. The default is the port in the topology, normally 2381.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), CsvCell, PSDefaultValue(Help = "from the topology")]
    public int? MetricsPort { get; set; }

    /// <summary>
    /// Additional subject alternative names (SANs) for the server certificate: IP addresses, DNS names or wildcard names.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("ServerCertSan"), CsvCell]
    public string[]? ServerCertSans { get; set; }

    /// <summary>Additional subject alternative names (SANs) for the peer certificate.</summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("PeerCertSan"), CsvCell]
    public string[]? PeerCertSans { get; set; }

    /// <summary>
    /// Extra etcd arguments for this member, as name=value strings or a hashtable such as @{ 'listen-metrics-urls' =
    /// 'http://127.0.0.1:2381,http://10.0.0.6:2381' }. These arguments are added after the topology's extra arguments. If the topology sets
    /// an argument with the same name, the member's value is used.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("ExtraArg")]
    [ArgumentCompleter(typeof(EtcdFlagCompleter)), CsvCell(OfPairs = true), EtcdArgumentTransformation]
    public EtcdNameValue[]? ExtraArgs { get; set; }

    /// <summary>
    /// Extra environment variables for this member's etcd container. They override the topology's variables with the same name. To set a
    /// fixed value, use NAME=value or @{ NAME = value }. To take the value from a pod field, use a hashtable such as @{ Name = 'POD_IP';
    /// FieldPath = 'status.podIP' }. This parameter requires kubeadm API version v1beta4.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), Alias("ExtraEnv"), CsvCell(OfPairs = true), EtcdVariableTransformation]
    public EtcdEnvironmentVariable[]? ExtraEnvs { get; set; }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        _row++;
        if (IsBlank(InputObject) && Name.Length == 0)
        {
            return;
        }

        this.Require(Name, RefuseUnreadColumns);
        if (UnknownColumnsWarning(InputObject) is { } warning && _warnings.Add(warning))
        {
            this.Warn(warning);
        }

        var member = new EtcdMember(Name, Address)
        {
            DnsName = DnsName,
            Ssh = SshTarget,
            ClientPort = ClientPort,
            PeerPort = PeerPort,
            MetricsPort = MetricsPort,
            ServerCertSans = ServerCertSans ?? [],
            PeerCertSans = PeerCertSans ?? [],
            ExtraArgs = ExtraArgs ?? [],
            ExtraEnvs = ExtraEnvs ?? [],
        };
        this.Require(Name, () => WriteObject(TopologyRules.ValidateMember(WithLogin(MemberAddresses.Resolve(member)))));
    }

    /// <summary>Returns a warning about the columns of a row that belong to no parameter; null if there are none.</summary>
    internal static string? UnknownColumnsWarning(PSObject? row)
    {
        if (row?.BaseObject is not PSCustomObject)
        {
            return null;
        }

        IEnumerable<string> known = new CommandMetadata(typeof(NewEtcdMemberCommand)).Parameters.Values
            .SelectMany(parameter => parameter.Aliases.Append(parameter.Name));
        IEnumerable<string> columns = row.Properties.Select(property => property.Name);
        string unknown = TerminalText.Line(string.Join(", ", columns.Except(known, StringComparer.OrdinalIgnoreCase)));
        return unknown.Length == 0 ? null : $"These columns are ignored, because New-EtcdMember has no such parameters: {unknown}.";
    }

    /// <summary>Checks for an empty line, or a row whose cells are all empty, as a spreadsheet saves them.</summary>
    internal static bool IsBlank(object? input) => input.Unwrapped() switch
    {
        string line => string.IsNullOrWhiteSpace(line),
        PSCustomObject => PSObject.AsPSObject(input).Properties.All(cell => string.IsNullOrWhiteSpace($"{cell.Value}")),
        _ => false,
    };

    /// <summary>Returns a sentence about a required column that is missing from a row or empty; null if there is none.</summary>
    internal static string? RowProblem(PSObject row)
    {
        Dictionary<string, ParameterMetadata> parameters = new CommandMetadata(typeof(NewEtcdMemberCommand)).Parameters;
        foreach (string name in (string[])[nameof(Name), nameof(Address)])
        {
            string? cell = CellOf(row, parameters[name]);
            if (cell is null)
            {
                string columns = TerminalText.Line(string.Join(", ", row.Properties.Select(column => $"'{column.Name}'")));
                return $"It has no column {name}, only {columns}.";
            }

            if (cell.Length == 0)
            {
                return $"The column {name} is empty.";
            }
        }

        return null;
    }

    // Null if the row has no such column.
    private static string? CellOf(PSObject? row, ParameterMetadata parameter)
    {
        PSPropertyInfo? cell = parameter.Aliases.Prepend(parameter.Name)
            .Select(name => row?.Properties[name]).FirstOrDefault(found => found is not null);
        return cell is null ? null : LanguagePrimitives.ConvertTo<string>(cell.Value).Trim();
    }

    private EtcdMember WithLogin(EtcdMember member)
    {
        if (SshUser is null && SshPort is null)
        {
            return member;
        }

        EtcdSshTarget target = member.SshTargetOrDefault();
        return member with { Ssh = target with { User = SshUser ?? target.User, Port = SshPort ?? target.Port } };
    }

    // PowerShell silently uses the default if a piped property, such as a CSV column, cannot be converted to its parameter's type.
    private void RefuseUnreadColumns()
    {
        if ((Name.Length == 0 || Address.Length == 0) && InputObject is not null && RowProblem(InputObject) is { } problem)
        {
            throw new EtcdTopologyException(EtcdError.MemberRowInvalid, problem, _row);
        }

        foreach (ParameterMetadata parameter in MyInvocation.MyCommand.Parameters.Values)
        {
            if (CellOf(InputObject, parameter) is not { Length: > 0 } text || GetType().GetProperty(parameter.Name) is not { } property)
            {
                continue;
            }

            object? value = property.GetValue(this);
            if (value is null || (value is int && !WholeNumber().IsMatch(text)))
            {
                throw new EtcdTopologyException(EtcdError.MemberColumnInvalid, Name, parameter.Name, text);
            }
        }
    }

    // PowerShell rounds 2.222, a port with a German thousands separator, to 2, and reads 22,0 as 220.
    [GeneratedRegex(@"\A[0-9]+(,[0-9]{3})?(\.00?)?\z")]
    private static partial Regex WholeNumber();
}
