using System.Text.RegularExpressions;
using EtcdHa.Core.Spec.Releases;

namespace EtcdHa.Core.Spec.Topology;

/// <summary>Rules of extra etcd arguments and environment variables. Refused is what a field of the topology sets, and what would make the
/// flags and the pod's volumes disagree: kubeadm mounts its own paths whatever the flags say.</summary>
internal static partial class ArgumentRules
{
    private const string AddressAndPorts = "Set the member's Address and the ports.";
    private const string Certificates = "Set CertificatesDirectory; the file names in it are kubeadm's.";

    /// <summary>Flags that are not the operator's to give, and why or what to set instead.</summary>
    private static readonly Dictionary<string, string> Owned = new(StringComparer.Ordinal)
    {
        ["name"] = "Set the member's Name.",
        ["data-dir"] = "Set DataDirectory.",
        ["initial-cluster"] = "It is made from Members.",
        ["initial-cluster-state"] = "It is 'new' until members are added or removed.",
        [MemberArguments.InitialClusterToken] = "Set InitialClusterToken.",
        ["listen-peer-urls"] = AddressAndPorts,
        ["listen-client-urls"] = AddressAndPorts,
        ["advertise-client-urls"] = AddressAndPorts,
        ["initial-advertise-peer-urls"] = AddressAndPorts,
        ["cert-file"] = Certificates,
        ["key-file"] = Certificates,
        ["trusted-ca-file"] = Certificates,
        ["peer-cert-file"] = Certificates,
        ["peer-key-file"] = Certificates,
        ["peer-trusted-ca-file"] = Certificates,
        ["client-cert-auth"] = "Clients must show a certificate: etcd has no other guard.",
        ["peer-client-cert-auth"] = "Peers must show a certificate: etcd has no other guard.",
        ["config-file"] = "With a configuration file etcd ignores every flag; give the settings as extra arguments.",
        ["discovery"] = "The cluster is described by Members.",
        ["discovery-srv"] = "The cluster is described by Members.",
        ["force-new-cluster"] = "On every start it would make each member a cluster of its own.",
    };

    /// <summary>Whether a field of the topology sets a flag, so that it cannot be an extra argument with another value.</summary>
    public static bool IsOwned(string flag) => Owned.ContainsKey(flag);

    /// <summary>Checks what the members have in common, then what each has with its own arguments and variables.</summary>
    public static void Check(EtcdTopology topology, List<string> warnings)
    {
        ILookup<bool, EtcdMember> members = topology.Members.ToLookup(m => m.ExtraArgs.Count + m.ExtraEnvs.Count > 0);
        Check(topology, [.. members[false]], warnings);
        foreach (EtcdMember member in members[true])
        {
            EtcdTopology view = topology.For(member);
            List<string> found = [];
            OfMember(member, () =>
            {
                KubeadmApiVersions.Check(view, KubernetesReleases.Of(view));
                VersionGate.Check(view, found);
                Check(view, [member], found);
            });
            string[] own = [.. found.Except(warnings).Select(w => $"{member}: {w}")];
            warnings.AddRange(own);
        }

        warnings.AddRange(ArgumentValues.Differing(topology));
    }

    /// <summary>Checks what can be checked of a member's own arguments and variables without its topology.</summary>
    public static void Check(EtcdMember member) => OfMember(member, () =>
    {
        var defaults = new EtcdTopology { Members = [], KubernetesVersion = "" };
        member.ExtraArgs.Where(a => SetAnyway(a.Name, defaults) is null).ToList().ForEach(CheckArgument);
        CheckVariables(member.ExtraEnvs);
    });

    private static void OfMember(EtcdMember member, Action check)
    {
        try
        {
            check();
        }
        catch (EtcdTopologyException e) when (!member.Name.Equals(e.Subject))
        {
            e.Member = member.Name;
            throw;
        }
    }

    private static void Check(EtcdTopology topology, IReadOnlyList<EtcdMember> members, List<string> warnings)
    {
        foreach (EtcdNameValue argument in topology.ExtraArgs.Where(a => !IsSetAnyway(a, topology)))
        {
            CheckArgument(argument);
            CheckPath(argument, topology);
        }

        // A variable says what its flag would.
        EtcdTopology flags = topology with
        {
            ExtraArgs =
            [
                .. topology.ExtraArgs,
                .. from variable in topology.ExtraEnvs
                   let flag = FlagOf(variable.Name)
                   where flag is not null && variable.FieldPath is null
                   select new EtcdNameValue(flag, variable.Value),
            ],
        };
        warnings.AddRange(ArgumentValues.Check(flags));
        ListenerRules.Check(flags, members, warnings);
        CheckVariables(topology.ExtraEnvs);
        RefuseShadowed(topology);
    }

    private static void CheckArgument(EtcdNameValue argument)
    {
        if (!FlagName().IsMatch(argument.Name) || HasBadCharacter(argument.Value))
        {
            throw new EtcdTopologyException(EtcdError.ExtraArgInvalid, argument.Name);
        }

        if (Owned.TryGetValue(argument.Name, out string? instead))
        {
            throw new EtcdTopologyException(EtcdError.ExtraArgOwned, argument.Name, instead);
        }
    }

    // Configurations made by hand often repeat what kubeadm's manifest has.
    private static bool IsSetAnyway(EtcdNameValue argument, EtcdTopology topology)
        => SetAnyway(argument.Name, topology) is { } value && argument.Value == value;

    private static string? SetAnyway(string name, EtcdTopology topology)
    {
        string certificates = topology.CertificatesDirectory + "/etcd";
        return name switch
        {
            "data-dir" => topology.DataDirectory,
            "client-cert-auth" or "peer-client-cert-auth" => "true",
            "trusted-ca-file" or "peer-trusted-ca-file" => certificates + "/ca.crt",
            "cert-file" => certificates + "/server.crt",
            "key-file" => certificates + "/server.key",
            "peer-cert-file" => certificates + "/peer.crt",
            "peer-key-file" => certificates + "/peer.key",
            _ => null,
        };
    }

    private static void CheckPath(EtcdNameValue argument, EtcdTopology topology)
    {
        bool isPath = argument.Name.EndsWith("-file", StringComparison.Ordinal) || argument.Name.EndsWith("-dir", StringComparison.Ordinal);
        string mounted = topology.CertificatesDirectory + "/etcd";
        bool isMounted = new[] { mounted, topology.DataDirectory }.Any(d => argument.Value.StartsWith(d + "/", StringComparison.Ordinal))
            && !argument.Value.Contains("/../", StringComparison.Ordinal);
        if (isPath && argument.Value.Length > 0 && !isMounted)
        {
            throw new EtcdTopologyException(
                EtcdError.ExtraArgPathNotMounted, argument.Name, argument.Value, mounted, topology.DataDirectory);
        }
    }

    private static void CheckVariables(IReadOnlyList<EtcdEnvironmentVariable> variables)
    {
        HashSet<string> seen = new(StringComparer.Ordinal);
        foreach (EtcdEnvironmentVariable variable in variables)
        {
            if (!VariableName().IsMatch(variable.Name ?? "") || HasBadCharacter(variable.Value) || !seen.Add(variable.Name!))
            {
                throw new EtcdTopologyException(EtcdError.ExtraEnvInvalid, variable.Name);
            }

            CheckFieldPath(variable);
        }
    }

    // etcd: ETCD_DATA_DIR stands for --data-dir, and both at once end it: "conflicting environment variable is shadowed by corresponding
    // command-line flag" (client pkg/flags).
    private static void RefuseShadowed(EtcdTopology topology)
    {
        HashSet<string> flags = [.. topology.ExtraArgs.Select(a => a.Name), .. Owned.Keys, .. ReplaceableFlags(topology)];
        foreach (string name in topology.ExtraEnvs.Select(e => e.Name))
        {
            if (FlagOf(name) is { } flag && flags.Contains(flag))
            {
                throw new EtcdTopologyException(EtcdError.ExtraEnvShadowed, name, flag);
            }
        }
    }

    /// <summary>The flag that a variable of etcd stands for; null: none.</summary>
    internal static string? FlagOf(string? variable) => variable?.StartsWith("ETCD_", StringComparison.Ordinal) == true
        ? variable["ETCD_".Length..].ToLowerInvariant().Replace('_', '-') : null;

    private static void CheckFieldPath(EtcdEnvironmentVariable variable)
    {
        if (variable.FieldPath is not string path)
        {
            return;
        }

        string? reason = variable.Value.Length > 0 ? $"the value '{variable.Value}' is given as well"
            : FieldPath().IsMatch(path) ? null
            : $"'{path}' is not a field the kubelet looks up";
        if (reason is not null)
        {
            throw new EtcdTopologyException(EtcdError.ExtraEnvFieldInvalid, variable.Name, reason);
        }
    }

    /// <summary>Flags of kubeadm's manifest that an extra argument may replace.</summary>
    private static IEnumerable<string> ReplaceableFlags(EtcdTopology topology) => VersionGate.FlagsOf(topology).Append("snapshot-count");

    // No process takes NUL, no UTF-8 half a pair. The others kubeadm reads, but cannot write into a manifest: its serializer goes through
    // JSON that go-yaml then refuses ("control characters are not allowed"), or, of U+0085, folds into a space.
    private static bool HasBadCharacter(string? value) =>
        value is null || value.EnumerateRunes().Any(r => r.Value is 0 or (>= 0x7F and <= 0x9F) or (>= 0xFFFD and <= 0xFFFF));

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex FlagName();

    // kubernetes/kubernetes pkg/apis/core/validation: validEnvDownwardAPIFieldPathExpressions, and labels and annotations by key.
    [GeneratedRegex(
        @"\A(metadata\.(name|namespace|uid|(labels|annotations)\['[^'\r\n]+'\])|spec\.(nodeName|serviceAccountName)"
            + @"|status\.(hostIP|hostIPs|podIP|podIPs))\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex FieldPath();

    // Kubernetes' relaxed rule up to 1.33: IsEnvVarName.
    [GeneratedRegex(@"\A[-._A-Za-z][-._A-Za-z0-9]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex VariableName();
}
