namespace EtcdHa.Formatting;

/// <summary>Lets PowerShell assign an array to a list in a topology, as in <c>$topology.ServerCertSans += 'etcd.example.com'</c>.</summary>
/// <typeparam name="T">The type of the list's items.</typeparam>
public sealed class ListConverter<T> : PSTypeConverter
{
    /// <inheritdoc/>
    public override bool CanConvertFrom(object sourceValue, Type destinationType) => destinationType == typeof(IReadOnlyList<T>);

    /// <inheritdoc/>
    public override object ConvertFrom(object sourceValue, Type destinationType, IFormatProvider formatProvider, bool ignoreCase)
        => LanguagePrimitives.ConvertTo<T[]>(sourceValue);

    /// <inheritdoc/>
    public override bool CanConvertTo(object sourceValue, Type destinationType) => false;

    /// <inheritdoc/>
    public override object ConvertTo(object sourceValue, Type destinationType, IFormatProvider formatProvider, bool ignoreCase)
        => throw new NotSupportedException();
}
