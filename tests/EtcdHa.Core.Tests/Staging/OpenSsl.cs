using System.ComponentModel;
using System.Diagnostics;

namespace EtcdHa.Core.Tests.Staging;

/// <summary>The openssl of this machine.</summary>
internal static class OpenSsl
{
    /// <summary>Skips the test if openssl is not installed.</summary>
    public static async Task RequireAsync() => Assert.SkipWhen(await RunAsync("version") is null, "openssl is not installed.");

    /// <summary>Returns the standard output followed by the standard error; null if openssl is not installed.</summary>
    public static async Task<string?> RunAsync(params string[] arguments)
    {
        Tier.RequireIntegration();
        ProcessStartInfo start = new("openssl", arguments) { RedirectStandardOutput = true, RedirectStandardError = true };
        try
        {
            using Process process = Process.Start(start)!;
            Task<string> output = process.StandardOutput.ReadToEndAsync();
            string errors = await process.StandardError.ReadToEndAsync();
            await process.WaitForExitAsync();
            return (await output + errors).Trim();
        }
        catch (Win32Exception)
        {
            return null;
        }
    }
}
