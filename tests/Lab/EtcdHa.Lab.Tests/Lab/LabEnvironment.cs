using System.Security;

namespace EtcdHa.Lab.Tests.Lab;

/// <summary>The lab this process runs in, as <c>lab exec</c> describes it.</summary>
public static class LabEnvironment
{
    public const string WhySkipped = "needs the lab's hosts: tests/Lab/lab up, then tests/Lab/lab exec dotnet exec …/EtcdHa.Lab.Tests.dll";

    public static bool IsUp => Environment.GetEnvironmentVariable("ETCDHA_LAB") == "1";

    /// <summary>The path of the lab script.</summary>
    internal static string Command => Variable("ETCDHA_LAB_COMMAND");

    internal static string State => Variable("ETCDHA_LAB_STATE");

    /// <summary>The folder of the lab's cache.</summary>
    internal static string Home => Variable("ETCDHA_LAB_HOME");

    internal static string Key => Variable("ETCDHA_LAB_KEY");

    internal static string OperatorPassword => File.ReadAllText(Variable("ETCDHA_LAB_OPERATOR_PASSWORD_FILE")).Trim();

    internal static string KnownHosts => Variable("ETCDHA_LAB_KNOWN_HOSTS");

    internal static string SshConfig => Variable("ETCDHA_LAB_SSH_CONFIG");

    /// <summary>The etcdctl of the lab's newest etcd, which runs on this machine.</summary>
    internal static string EtcdctlProgram => Variable("ETCDHA_TEST_NEWEST_ETCD") + "ctl";

    /// <summary>nspawn or uml.</summary>
    internal static string Driver => Variable("ETCDHA_LAB_DRIVER");

    /// <summary>The kubelet that the lab was started with: stand-in, real or a version.</summary>
    internal static string Kubelet => Variable("ETCDHA_LAB_KUBELET");

    /// <summary>The network namespace, which is the lab's name.</summary>
    internal static string Network => Variable("ETCDHA_LAB_NETNS");

    internal static IReadOnlyList<LabHost> AllHosts() => Hosts(Variable("ETCDHA_LAB_HOSTS").Split(' ').Length);

    /// <summary>The first hosts, by their IPv4 addresses; a lab may have more.</summary>
    internal static IReadOnlyList<LabHost> Hosts(int count = 3) => Hosts("ETCDHA_LAB_HOSTS", count);

    /// <summary>The same hosts by their IPv6 addresses.</summary>
    internal static IReadOnlyList<LabHost> Hosts6(int count = 3) => Hosts("ETCDHA_LAB_HOSTS6", count);

    /// <summary>Writes a copy of the lab's known_hosts in which each host's key also covers a second address.</summary>
    internal static void WriteKnownHosts(string file, params (LabHost Host, string Address)[] seconds)
        => File.WriteAllText(file, seconds.Aggregate(
            File.ReadAllText(KnownHosts),
            (text, pair) => text.Replace($"{pair.Host.Address},", $"{pair.Host.Address},{pair.Address},", StringComparison.Ordinal)));

    /// <summary>Returns the hosts to their state before any installation.</summary>
    internal static void Reset()
    {
        Lab("reset");

        // The next reset reuses these connections.
        Parallel.ForEach(AllHosts(), host => host.Root("true"));
    }

    /// <summary>Runs one of the lab's commands: off, cut, on.</summary>
    internal static void Lab(params string[] arguments)
        => LocalProgram.Run(Command, arguments, null, TimeSpan.FromMinutes(5)).RequireSuccess();

    /// <summary>Returns the path of each program that new SSH logins start on a host during an action.</summary>
    internal static string[] ProgramsStartedOn(LabHost host, Action action)
    {
        Assert.SkipUnless(Driver == "nspawn", "needs the nspawn driver");
        ProgramResult traced;
        Lab("trace", host.Name);
        try
        {
            action();
        }
        finally
        {
            traced = LocalProgram.Run(Command, ["traced", host.Name], null, TimeSpan.FromMinutes(1));
        }

        return traced.RequireSuccess().Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);
    }

    /// <summary>Whether <c>lab fetch</c> has downloaded a real kubelet, or the programs of a profile.</summary>
    internal static bool CanInstall(string name)
        => Driver == "nspawn"
            && LocalProgram.Run(Command, ["fetched", name], null, TimeSpan.FromMinutes(1)).ExitCode == 0;

    internal static SecureString Secure(string text)
    {
        var secret = new SecureString();
        foreach (char character in text)
        {
            secret.AppendChar(character);
        }

        return secret;
    }

    private static LabHost[] Hosts(string variable, int count)
    {
        string[] all = Variable(variable).Split(' ');
        Assert.SkipUnless(all.Length >= count, $"needs {count} hosts: tests/Lab/lab up --hosts {count}");
        return [.. all.Take(count).Select(h => h.Split('=')).Select(h => new LabHost(h[0], h[1]))];
    }

    private static string Variable(string name) => Environment.GetEnvironmentVariable(name)
        ?? throw new InvalidOperationException($"{name} is not set: run the tests by tests/Lab/lab exec.");
}
