namespace EtcdHa;

/// <summary>One thing that is wrong with a certificate.</summary>
/// <param name="State">What it is.</param>
/// <param name="Text">The same in words, with what was found.</param>
public sealed record EtcdCertificateFinding(EtcdCertificateState State, string Text)
{
    /// <summary>The words.</summary>
    public override string ToString() => Text;
}
