using System.Collections;
using System.Collections.ObjectModel;
using System.Globalization;
using System.Reflection;
using EtcdHa.Commands;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Completion;

/// <summary>
/// Lets the properties of a topology variable take the same values as the parameters of New-EtcdTopology and New-EtcdMember, as in
/// <c>$topology.ExtraArgs = @{ 'quota-backend-bytes' = 8GB }</c>.
/// </summary>
public sealed class TopologyAdapter : PSPropertyAdapter
{
    private const BindingFlags AnyCase = BindingFlags.Public | BindingFlags.Instance | BindingFlags.IgnoreCase;

    /// <summary>The types whose properties are adapted, with the cmdlets that create them.</summary>
    internal static IReadOnlyDictionary<Type, Type> Cmdlets { get; } = new Dictionary<Type, Type>
    {
        [typeof(EtcdTopology)] = typeof(NewEtcdTopologyCommand),
        [typeof(EtcdKubeletOptions)] = typeof(NewEtcdTopologyCommand),
        [typeof(EtcdMember)] = typeof(NewEtcdMemberCommand),
    };

    /// <inheritdoc/>
    public override Collection<PSAdaptedProperty> GetProperties(object baseObject)
        => [.. baseObject.GetType().GetProperties(AnyCase).Select(property => new PSAdaptedProperty(property.Name, property))];

    /// <inheritdoc/>
    public override PSAdaptedProperty? GetProperty(object baseObject, string propertyName)
        => baseObject.GetType().GetProperty(propertyName, AnyCase) is { } property ? new(property.Name, property) : null;

    /// <inheritdoc/>
    public override bool IsSettable(PSAdaptedProperty adaptedProperty) => PropertyOf(adaptedProperty).CanWrite;

    /// <inheritdoc/>
    public override bool IsGettable(PSAdaptedProperty adaptedProperty) => true;

    /// <inheritdoc/>
    public override string GetPropertyTypeName(PSAdaptedProperty adaptedProperty) => PropertyOf(adaptedProperty).PropertyType.FullName!;

    /// <inheritdoc/>
    public override object? GetPropertyValue(PSAdaptedProperty adaptedProperty)
    {
        PropertyInfo property = PropertyOf(adaptedProperty);
        object owner = adaptedProperty.BaseObject;
        return property.GetValue(owner) switch
        {
            IReadOnlyList<EtcdNameValue> => new NamedValues<EtcdNameValue>(owner, property, flag => new(flag.Name, flag.Value)),
            IReadOnlyList<EtcdEnvironmentVariable> => new NamedValues<EtcdEnvironmentVariable>(owner, property, v => new(v.Name, v.Value)),
            var other => other,
        };
    }

    /// <inheritdoc/>
    public override void SetPropertyValue(PSAdaptedProperty adaptedProperty, object? value)
    {
        PropertyInfo property = PropertyOf(adaptedProperty);
        try
        {
            property.SetValue(adaptedProperty.BaseObject, Convert(property, value));
        }
        catch (Exception e) when (e is RuntimeException or EtcdHaException or ArgumentException)
        {
            // PowerShell would replace any other exception with a message that lacks the cause.
            throw new SetValueException($"{property.Name} cannot be set: {e.Message}", e);
        }
    }

    /// <summary>Converts a value as the property's parameter would.</summary>
    internal static object? Convert(PropertyInfo property, object? value)
    {
        EngineIntrinsics engine = TopologyConverter.CurrentEngine();
        foreach (ArgumentTransformationAttribute transformation in TransformationsOf(property))
        {
            value = transformation.Transform(engine, value);
        }

        if (property.Name == nameof(EtcdKubeletOptions.Settings) && value.Unwrapped() is IDictionary settings)
        {
            return KubeletSettingAttribute.Text(settings);
        }

        if (property.Name is nameof(EtcdTopology.ExtraArgs) or nameof(EtcdTopology.ExtraEnvs))
        {
            value ??= Array.Empty<object>();
        }

        object? converted = LanguagePrimitives.ConvertTo(value, property.PropertyType, CultureInfo.InvariantCulture);
        if (converted is not IReadOnlyList<EtcdMember> members)
        {
            return converted;
        }

        if (members.Select(MemberRowsAttribute.RefusalOf).FirstOrDefault(refusal => refusal is not null) is { } refused)
        {
            throw refused;
        }

        return MemberAddresses.Resolve([.. members.Where(member => !ReferenceEquals(member, MemberRowsAttribute.Blank))]);
    }

    private static PropertyInfo PropertyOf(PSAdaptedProperty adapted) => (PropertyInfo)adapted.Tag;

    private static IEnumerable<ArgumentTransformationAttribute> TransformationsOf(PropertyInfo property)
    {
        string parameter = (property.DeclaringType!.Name, property.Name) switch
        {
            (_, nameof(EtcdTopology.Members)) => nameof(NewEtcdTopologyCommand.Member),
            (_, nameof(EtcdKubeletOptions.Settings)) => nameof(NewEtcdTopologyCommand.KubeletSettings),
            (nameof(EtcdMember), nameof(EtcdMember.Ssh)) => nameof(NewEtcdMemberCommand.SshTarget),
            _ => property.Name,
        };
        IEnumerable<ArgumentTransformationAttribute> all =
            Cmdlets[property.DeclaringType].GetProperty(parameter)?.GetCustomAttributes<ArgumentTransformationAttribute>() ?? [];
        return all.Where(transformation => transformation is not CsvCellAttribute);
    }
}
