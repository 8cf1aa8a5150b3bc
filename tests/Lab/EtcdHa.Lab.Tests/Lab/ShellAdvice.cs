namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Reads the shell commands that the module advises an operator to run on a host.</summary>
internal static class ShellAdvice
{
    public static string[] CommandsIn(string advice)
        => [.. advice.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.StartsWith("sudo ", StringComparison.Ordinal))];
}
