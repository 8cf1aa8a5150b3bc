using EtcdHa.Core.Configuration.Releases;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter of <see cref="EtcdKeyAlgorithm"/> also take kubeadm's own names, such as <c>RSA-2048</c> or
/// <c>ecdsa-p256</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class KeyAlgorithmTransformationAttribute : ArgumentTransformationAttribute
{
    /// <summary>
    /// Converts kubeadm's name for a key algorithm, such as <c>RSA-2048</c>, to an <see cref="EtcdKeyAlgorithm"/>. The enum's own names and
    /// values are also accepted.
    /// </summary>
    /// <exception cref="ArgumentTransformationMetadataException">The string is neither a kubeadm name nor an enum name.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        if (inputData.Unwrapped() is not string text)
        {
            return inputData;
        }

        if (KeyAlgorithmNames.Find(text.ToUpperInvariant()) is { } byKubeadmName)
        {
            return byKubeadmName;
        }

        if (Enum.TryParse(text, ignoreCase: true, out EtcdKeyAlgorithm byEnumName) && Enum.IsDefined(byEnumName))
        {
            return byEnumName;
        }

        throw new ArgumentTransformationMetadataException(
            $"EtcdHa does not support the key algorithm '{text}'. Write one of {string.Join(", ", KeyAlgorithmNames.All)}.");
    }
}
