using System.Security;

namespace EtcdHa.Core.Tests.Host;

/// <summary>Secure strings for tests.</summary>
internal static class Secrets
{
    public static SecureString Secure(string text)
    {
        SecureString secret = new();
        foreach (char c in text)
        {
            secret.AppendChar(c);
        }

        return secret;
    }
}
