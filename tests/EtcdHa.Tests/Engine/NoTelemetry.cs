using System.Runtime.CompilerServices;

namespace EtcdHa.Tests.Engine;

/// <summary>Turns off PowerShell's telemetry, so that the tests connect only to this machine.</summary>
internal static class NoTelemetry
{
    [ModuleInitializer]
    internal static void Set() => Environment.SetEnvironmentVariable("POWERSHELL_TELEMETRY_OPTOUT", "1");
}
