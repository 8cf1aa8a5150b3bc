using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>The fields of the topology's <c>ssh</c>, and those of an SSH target: a member, a control plane host or a jump host.</summary>
internal static class SshFields
{
    public static readonly FieldTable<EtcdSshSettings> Settings =
        new FieldTable<EtcdSshSettings>(() => new()).LoginOptions().SessionOptions();

    public static readonly FieldTable<EtcdSshTarget> Target =
        new FieldTable<EtcdSshTarget>(() => new("", null, null), ["host", .. Settings.Names], ["host", "hostKeyFingerprint", "configFile"])
        .RequiredText("host", s => s.Host, (s, v) => s with { Host = v })
        .LoginOptions()
        .Text("hostKeyFingerprint", s => s.HostKeyFingerprint, (s, v) => s with { HostKeyFingerprint = v })
        .SessionOptions()
        .Text("configFile", s => s.ConfigFile, (s, v) => s with { ConfigFile = v });

    /// <summary>Adds a field that is <c>[user@]host[:port]</c> or a mapping.</summary>
    /// <param name="what">The name of the target in errors.</param>
    public static FieldTable<T> SshTarget<T>(
        this FieldTable<T> table, string name, string what, Func<T, EtcdSshTarget?> get, Func<T, EtcdSshTarget, T> set)
        where T : class => table.Custom(
        name, get,
        (owner, map) => map.FindCollection(name) is { } node ? set(owner, Read(map, node, what)) : owner,
        (yaml, column, target) => Write(yaml, column, name, target!));

    /// <summary>Adds a field that is a list of SSH targets.</summary>
    /// <param name="what">The name of one target in errors.</param>
    public static FieldTable<T> SshTargets<T>(
        this FieldTable<T> table, string name, string what, Func<T, IReadOnlyList<EtcdSshTarget>?> get, Func<T, EtcdSshTarget[], T> set)
        where T : class => table.Custom(
        name, get,
        (owner, map) => map.Items(name) is { } nodes ? set(owner, [.. nodes.Select(node => Read(map, node, what))]) : owner,
        (yaml, column, targets) => WriteList(yaml, column, name, targets!));

    private static FieldTable<T> LoginOptions<T>(this FieldTable<T> table)
        where T : EtcdSshOptions => table
        .Text("user", s => s.User, (s, v) => s with { User = v })
        .Number("port", s => s.Port, (s, v) => s with { Port = v })
        .Texts("identityFile", s => s.IdentityFile, (s, v) => s with { IdentityFile = v })
        .Texts("certificateFile", s => s.CertificateFile, (s, v) => s with { CertificateFile = v })
        .Flag("identitiesOnly", s => s.IdentitiesOnly, (s, v) => s with { IdentitiesOnly = v })
        .Text("identityAgent", s => s.IdentityAgent, (s, v) => s with { IdentityAgent = v })
        .Texts("knownHostsFile", s => s.KnownHostsFile, (s, v) => s with { KnownHostsFile = v })
        .Choice("hostKeyPolicy", s => s.HostKeyPolicy, (s, v) => s with { HostKeyPolicy = v });

    private static FieldTable<T> SessionOptions<T>(this FieldTable<T> table)
        where T : EtcdSshOptions => table
        .Duration("connectTimeout", s => s.ConnectTimeout, (s, v) => s with { ConnectTimeout = v })
        .Duration("commandTimeout", s => s.CommandTimeout, (s, v) => s with { CommandTimeout = v })
        .Choice("sudoMode", s => s.SudoMode, (s, v) => s with { SudoMode = v })
        .SshTargets("jumpHost", "jump host", s => s.JumpHost, (s, v) => s with { JumpHost = v })
        .Flag("allowWeakAlgorithms", s => s.AllowWeakAlgorithms, (s, v) => s with { AllowWeakAlgorithms = v });

    private static EtcdSshTarget Read(YamlMapReader parent, YamlTree node, string what)
    {
        if (node is YamlMap)
        {
            return Target.Read(parent.Map(node, what, Target.Names));
        }

        string text = parent.TextOf(node, what);
        try
        {
            return new EtcdSshTarget(text);
        }
        catch (EtcdTopologyException e)
        {
            throw parent.Error(
                e, node, EtcdError.TopologyFileValueInvalid, what, text, "[user@]host[:port], or a YAML mapping with a 'host' field");
        }
    }

    private static void Write(YamlLines yaml, int column, string name, EtcdSshTarget target)
    {
        if (IsPlainText(target))
        {
            yaml.Text(column, name, target.ToString());
            return;
        }

        yaml.Line(column, name + ":");
        Target.Write(yaml, column + 2, target);
    }

    private static void WriteList(YamlLines yaml, int column, string name, IReadOnlyList<EtcdSshTarget> targets)
    {
        yaml.Line(column, targets.Count == 0 ? $"{name}: []" : $"{name}:");
        foreach (EtcdSshTarget target in targets)
        {
            if (IsPlainText(target))
            {
                yaml.Line(column, "- " + YamlText.Scalar(target.ToString()));
                continue;
            }

            Target.WriteItem(yaml, column, target);
        }
    }

    // Checks whether an SSH target can be written as the string [user@]host[:port] without losing a setting. No file has its secrets.
    private static bool IsPlainText(EtcdSshTarget target)
    {
        try
        {
            return new EtcdSshTarget(target.ToString()) == TopologySecrets.Without(target);
        }
        catch (EtcdTopologyException)
        {
            return false;
        }
    }
}
