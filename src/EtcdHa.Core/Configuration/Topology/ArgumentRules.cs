using System.Text.RegularExpressions;
using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// Validates extra etcd arguments and environment variables. A flag is rejected if a topology field already controls it. A path is rejected
/// if it is outside the etcd pod's volumes, because kubeadm does not mount additional paths for extra arguments.
/// </summary>
internal static partial class ArgumentRules
{
    /// <summary>The flags that an extra argument may not set, each with the reason or the setting to use instead.</summary>
    private static readonly Dictionary<string, string> Owned = new(StringComparer.Ordinal)
    {
        ["name"] = "Set the member's Name.",
        ["data-dir"] = "Set DataDirectory.",
        ["initial-cluster"] = "The flag is generated from Members.",
        ["initial-cluster-state"] = "EtcdHa sets this flag to 'new' before the cluster is bootstrapped, and to 'existing' afterward.",
        [MemberArguments.InitialClusterToken] = "Set InitialClusterToken.",
        ["initial-advertise-peer-urls"] = "Set the member's Address, DnsName and PeerPort instead.",
        ["client-cert-auth"] = "Clients must present a certificate, because etcd has no other access control.",
        ["peer-client-cert-auth"] = "Peers must present a certificate, because etcd has no other access control.",
        ["config-file"] = "etcd ignores all flags when it has a configuration file. Pass the settings as extra arguments.",
        ["discovery"] = "EtcdHa does not use etcd's discovery. List the members in the topology's Members setting.",
        ["discovery-srv"] = "EtcdHa does not use etcd's discovery. List the members in the topology's Members setting.",
        ["force-new-cluster"] = "With this flag, each member would form its own single-member cluster whenever it starts.",
    };

    /// <summary>Checks whether EtcdHa reserves a flag, so that an extra argument cannot override it.</summary>
    public static bool IsOwned(string flag) => Owned.ContainsKey(flag);

    /// <summary>
    /// Checks whether a flag sets one of a member's URLs or certificate paths. The flag is always generated, but can be overridden.
    /// </summary>
    public static bool IsLocation(string flag)
        => EtcdUrls.Flags.Contains(flag) || CertificatePaths.Flags.Values.Contains(flag) || flag == CertificatePaths.PeerCaFlag;

    /// <summary>Checks whether a manifest without one of kubeadm's flags still starts the same member.</summary>
    public static bool CanOmit(string flag)
    {
        bool isRequired = IsOwned(flag) && !flag.EndsWith("-cert-auth", StringComparison.Ordinal);
        return FlagName().IsMatch(flag) && !IsLocation(flag) && !isRequired;
    }

    /// <summary>Validates the topology's arguments and variables. A member's own are validated together with the topology's.</summary>
    public static void Check(EtcdTopology topology, List<string> warnings)
    {
        ILookup<bool, EtcdMember> byOwnSettings = topology.Members.ToLookup(
            m => m.ExtraArgs.Count + m.ExtraEnvs.Count + m.OmitArgs.Count + m.Patches.Count > 0);
        EtcdMember[] plain = [.. byOwnSettings[false]];

        // A path in the topology's arguments may be mounted by each member's own patches.
        EtcdTopology shared = plain.Length > 0 ? topology : topology with { Patches = topology.For(topology.Members[0]).Patches };
        Check(shared, plain, warnings);
        foreach (EtcdMember member in byOwnSettings[true])
        {
            EtcdTopology view = topology.For(member);
            List<string> found = [];
            CheckMember(member, () =>
            {
                KubeadmApiVersions.Check(view, KubernetesReleases.Of(view));
                VersionGate.Check(view, found);
                Check(view, [member], found);
            });
            string[] own = [.. found.Except(warnings).Select(w => $"{member}: {w}")];
            warnings.AddRange(own);
        }

        warnings.AddRange(ArgumentValues.TimerMismatchWarnings(topology));
    }

    /// <summary>Validates a member's own arguments and variables, without the checks that need a topology.</summary>
    public static void Check(EtcdMember member) => CheckMember(member, () =>
    {
        var defaults = new EtcdTopology { Members = [], KubernetesVersion = "" };
        foreach (EtcdNameValue argument in member.ExtraArgs.Where(a => ManifestDefault(a.Name, defaults) is null))
        {
            CheckArgument(argument);
        }

        CheckVariables(member.ExtraEnvs);
    });

    private static void CheckMember(EtcdMember member, Action check)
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
        foreach (EtcdPatch patch in topology.Patches)
        {
            PatchFields.Parse(patch);
        }

        foreach (string flag in topology.OmitArgs)
        {
            CheckOmitted(flag);
        }

        foreach (EtcdNameValue argument in topology.ExtraArgs.Where(a => !MatchesManifestDefault(a, topology)))
        {
            CheckArgument(argument);
            CheckPath(argument, topology);
        }

        // Validate each ETCD_* variable by the rules of its flag.
        EtcdTopology flags = topology with { ExtraArgs = [.. topology.ExtraArgs, .. SettingsIn(topology.ExtraEnvs)] };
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
            throw new EtcdTopologyException(EtcdError.ExtraArgConflict, argument.Name, instead);
        }
    }

    // An argument that repeats kubeadm's default is allowed, because hand-written kubeadm configurations often have one.
    private static bool MatchesManifestDefault(EtcdNameValue argument, EtcdTopology topology)
        => ManifestDefault(argument.Name, topology) is { } value && argument.Value == value;

    private static string? ManifestDefault(string name, EtcdTopology topology) => name switch
    {
        "data-dir" => topology.DataDir,
        "client-cert-auth" or "peer-client-cert-auth" => "true",
        _ => null,
    };

    private static void CheckPath(EtcdNameValue argument, EtcdTopology topology)
    {
        bool isPath = argument.Name.EndsWith("-file", StringComparison.Ordinal) || argument.Name.EndsWith("-dir", StringComparison.Ordinal);
        string certificates = topology.CertificatesDir + "/etcd";
        string[] mounted = [certificates, topology.DataDir, .. PatchFields.MountPaths(topology.Patches)];
        bool isInVolume = mounted.Any(path => SettingsRules.IsWithin(argument.Value, path.TrimEnd('/')))
            || (argument.Name == WalVolume.Flag && WalVolume.DirectoryOf(argument.Value, topology.DataDir) is not null);
        bool isMounted = isInVolume && !argument.Value.Contains("/../", StringComparison.Ordinal);
        bool needsMount = isPath && argument.Value.Length > 0 && topology.ManagedBy != EtcdManager.Systemd;
        if (needsMount && !isMounted)
        {
            throw new EtcdTopologyException(
                EtcdError.ExtraArgPathNotMounted, argument.Name, argument.Value, certificates, topology.DataDir);
        }
    }

    private static void CheckOmitted(string flag)
    {
        if (!CanOmit(flag))
        {
            throw new EtcdTopologyException(EtcdError.OmittedArgInvalid, flag);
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

    // If both ETCD_DATA_DIR and --data-dir are set, for example, etcd exits with "conflicting environment variable is shadowed by
    // corresponding command-line flag" (etcd client pkg/flags).
    private static void RefuseShadowed(EtcdTopology topology)
    {
        HashSet<string> flags = [.. topology.ExtraArgs.Select(a => a.Name), .. Owned.Keys, .. ReplaceableFlags(topology)];
        foreach (string name in topology.ExtraEnvs.Select(e => e.Name))
        {
            if (FlagOf(name) is { } flag && (flags.Contains(flag) || IsLocation(flag)))
            {
                throw new EtcdTopologyException(EtcdError.ExtraEnvShadowed, name, flag);
            }
        }
    }

    /// <summary>Returns the flag that an ETCD_* environment variable stands for, or null for any other variable.</summary>
    internal static string? FlagOf(string? variable) => variable?.StartsWith("ETCD_", StringComparison.Ordinal) == true
        ? variable["ETCD_".Length..].ToLowerInvariant().Replace('_', '-') : null;

    /// <summary>Returns the ETCD_* variables that have a value, under the names of their flags. etcd ignores an empty one.</summary>
    internal static IEnumerable<EtcdNameValue> SettingsIn(IEnumerable<EtcdEnvironmentVariable> variables) =>
        from variable in variables
        let flag = FlagOf(variable.Name)
        where flag is not null && variable is { FieldPath: null, Value.Length: > 0 }
        select new EtcdNameValue(flag, variable.Value);

    private static void CheckFieldPath(EtcdEnvironmentVariable variable)
    {
        if (variable.FieldPath is not string path)
        {
            return;
        }

        if (variable.Value.Length > 0)
        {
            throw Invalid($"the environment variable has both a pod field path and the literal value '{variable.Value}'");
        }

        if (!FieldPath().IsMatch(path))
        {
            throw Invalid($"'{path}' is not a pod field that the kubelet supports");
        }

        EtcdTopologyException Invalid(string reason) => new(EtcdError.ExtraEnvFieldInvalid, variable.Name, reason);
    }

    /// <summary>Returns kubeadm's default flags that an extra argument may override.</summary>
    private static IEnumerable<string> ReplaceableFlags(EtcdTopology topology) => VersionGate.FlagsOf(topology).Append("snapshot-count");

    // Process arguments cannot contain NUL, and UTF-8 cannot encode an unpaired surrogate. kubeadm's YAML library turns U+0085 into a
    // space, and rejects the rest of U+007F to U+009F, U+FFFE and U+FFFF with "control characters are not allowed".
    private static bool HasBadCharacter(string? value) =>
        value is null || value.EnumerateRunes().Any(r => r.Value is 0 or (>= 0x7F and <= 0x9F) or (>= 0xFFFD and <= 0xFFFF));

    [GeneratedRegex(@"\A[A-Za-z0-9][A-Za-z0-9._-]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex FlagName();

    // The paths that Kubernetes accepts in a fieldRef: validEnvDownwardAPIFieldPathExpressions in pkg/apis/core/validation, and one label
    // or annotation, such as metadata.labels['app'].
    [GeneratedRegex(
        @"\A(metadata\.(name|namespace|uid|(labels|annotations)\['[^'\r\n]+'\])|spec\.(nodeName|serviceAccountName)"
            + @"|status\.(hostIP|hostIPs|podIP|podIPs))\z",
        RegexOptions.CultureInvariant)]
    private static partial Regex FieldPath();

    // Matches the environment variable names that Kubernetes accepts up to 1.33 (IsEnvVarName).
    [GeneratedRegex(@"\A[-._A-Za-z][-._A-Za-z0-9]*\z", RegexOptions.CultureInvariant)]
    private static partial Regex VariableName();
}
