using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Queries;

/// <summary>The shell functions of names.sh, which resolve a DNS name on a host within a time limit.</summary>
internal static class NameLookup
{
    /// <summary>For the status and the host checks, which a DNS outage must not delay.</summary>
    public static string QuickFunctions => Functions(seconds: 2);

    /// <summary>For decisions that depend on the address. The resolver needs five seconds to skip each dead server.</summary>
    public static string PatientFunctions => Functions(seconds: 15);

    private static string Functions(int seconds) => $"lookup_seconds={seconds}\n" + ShellScript.Load("names.sh");
}
