namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Reads and runs the shell commands that the module advises an operator to run on a host.</summary>
internal static class ShellAdvice
{
    public static string[] CommandsIn(string advice) => [.. LinesOf(advice).Where(IsCommand)];

    /// <summary>The lab has no kubeadm. The manifest that was moved aside last stands for the one that kubeadm would create.</summary>
    public static string WithoutKubeadm(string command) => command == "sudo kubeadm init phase etcd local"
        ? $"mv \"$(ls /etc/kubernetes/etcd.yaml.*Z | tail -n 1)\" {MemberData.Manifest}"
        : command;

    /// <summary>Runs each command on the hosts that the prose above it names last, or on all hosts if that prose names none.</summary>
    public static void Follow(string advice, IReadOnlyList<LabHost> hosts, int timeoutSec = 60)
    {
        foreach (Line line in Read(advice, hosts).Where(line => line.IsCommand))
        {
            foreach (LabHost host in line.Hosts.Count > 0 ? line.Hosts : hosts)
            {
                host.Root(line.Text, timeoutSec);
            }
        }
    }

    /// <summary>Returns the commands and the lines of prose, in order.</summary>
    public static IEnumerable<Line> Read(string advice, IReadOnlyList<LabHost> hosts)
    {
        string prose = "";
        LabHost[] named = [];
        foreach (string text in LinesOf(advice))
        {
            if (IsCommand(text))
            {
                prose = "";
            }
            else
            {
                prose += " " + text;
                named = prose.Split(". ").Select(NamedIn).LastOrDefault(found => found.Length > 0) ?? [];
            }

            yield return new(text, IsCommand(text), named);
        }

        LabHost[] NamedIn(string sentence) => [.. hosts.Where(host => sentence.Contains(host.Name, StringComparison.Ordinal))];
    }

    // A view continues a long command with a backslash.
    private static string[] LinesOf(string advice)
        => advice.Replace("\\\n", "", StringComparison.Ordinal).Split('\n', StringSplitOptions.TrimEntries);

    private static bool IsCommand(string line) => line.StartsWith("sudo ", StringComparison.Ordinal);

    /// <param name="Text">The line, without its indentation.</param>
    /// <param name="IsCommand">False for prose.</param>
    /// <param name="Hosts">The hosts in the last sentence that names any, since the previous group of commands.</param>
    public sealed record Line(string Text, bool IsCommand, IReadOnlyList<LabHost> Hosts);
}
