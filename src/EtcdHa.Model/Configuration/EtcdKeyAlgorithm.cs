namespace EtcdHa;

/// <summary>
/// The key algorithm of all certificates. The values correspond to kubeadm's <c>encryptionAlgorithm</c> (<c>RSA-2048</c> to
/// <c>ECDSA-P384</c>). P-384 needs kubeadm 1.34 or later.
/// </summary>
public enum EtcdKeyAlgorithm
{
    /// <summary>RSA, 2048 bits: kubeadm's default.</summary>
    Rsa2048,

    /// <summary>RSA, 3072 bits.</summary>
    Rsa3072,

    /// <summary>RSA, 4096 bits.</summary>
    Rsa4096,

    /// <summary>ECDSA on NIST P-256.</summary>
    EcdsaP256,

    /// <summary>ECDSA on NIST P-384.</summary>
    EcdsaP384,
}
