namespace EtcdHa;

/// <summary>One problem with a certificate.</summary>
/// <param name="State">The kind of problem.</param>
/// <param name="Text">A description of the problem, with the values found.</param>
public sealed record EtcdCertificateFinding(EtcdCertificateState State, string Text) : ICompactJson
{
    /// <summary>Returns the description.</summary>
    public override string ToString() => Text;
}
