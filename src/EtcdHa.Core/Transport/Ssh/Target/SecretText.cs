using System.Runtime.InteropServices;
using System.Security;
using System.Text;

namespace EtcdHa.Core.Transport.Ssh.Target;

/// <summary>Exposes a secret as plain text for one call, and zeroes the text afterwards.</summary>
internal static class SecretText
{
    /// <param name="use">Must not keep a reference to the string, which is zeroed afterwards.</param>
    public static T Use<T>(SecureString secret, Func<string, T> use)
    {
        string text = Copy(secret);
        try
        {
            return use(text);
        }
        finally
        {
            Zero(text);
        }
    }

    /// <summary>The caller must zero the buffer after use.</summary>
    public static byte[] Utf8(SecureString secret) => Use(secret, Encoding.UTF8.GetBytes);

    /// <summary>For text that is needed for longer than one call. The caller must pass it to <see cref="Zero"/> after use.</summary>
    public static string Copy(SecureString secret)
    {
        nint copy = Marshal.SecureStringToGlobalAllocUnicode(secret);
        try
        {
            return Marshal.PtrToStringUni(copy, secret.Length);
        }
        finally
        {
            Marshal.ZeroFreeGlobalAllocUnicode(copy);
        }
    }

    public static void Zero(string text) => MemoryMarshal.AsMemory(text.AsMemory()).Span.Clear();
}
