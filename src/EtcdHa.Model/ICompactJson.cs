using System.Collections;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace EtcdHa;

/// <summary>Lets <see cref="CompactJson"/> shape a record's ConvertTo-Json output. Every public record implements this interface.</summary>
/// <remarks>
/// <para>ConvertTo-Json offers no way to customize its output. It writes all public properties, ignores PowerShell type data, and skips
/// only properties that have Newtonsoft's JsonIgnore attribute. The records' properties must stay public for pipeline binding and for
/// scripts.</para>
/// <para>However, for an <see cref="IDictionary"/>, ConvertTo-Json writes the dictionary's entries instead of its properties. This
/// interface therefore makes a record pretend to be a dictionary, but only while ConvertTo-Json is on the call stack. Every other caller
/// sees a plain record. ConvertTo-Json is recognized by the name of PowerShell's JSON serializer class. If a future PowerShell version
/// renames that class, the JSON will no longer be shortened, and <c>OutputTypeTests</c> will fail.</para>
/// </remarks>
internal interface ICompactJson : IDynamicInterfaceCastable
{
    private const string Serializer = "Microsoft.PowerShell.Commands.JsonObject";

    bool IDynamicInterfaceCastable.IsInterfaceImplemented(RuntimeTypeHandle interfaceType, bool throwIfNotImplemented)
        => IsDictionary(interfaceType)
            && Array.Exists(new StackTrace().GetFrames(), frame => frame.GetMethod()?.DeclaringType?.FullName == Serializer);

    RuntimeTypeHandle IDynamicInterfaceCastable.GetInterfaceImplementation(RuntimeTypeHandle interfaceType)
        => typeof(IJsonDictionary).TypeHandle;

    // ICollection declares Count. IEnumerable is left out for speed: PowerShell tests every pipeline object for it, and each test would
    // examine the call stack.
    private static bool IsDictionary(RuntimeTypeHandle type)
        => type.Equals(typeof(IDictionary).TypeHandle) || type.Equals(typeof(ICollection).TypeHandle);

    /// <summary>Implements only those methods and properties of <see cref="IDictionary"/> that ConvertTo-Json calls.</summary>
    [DynamicInterfaceCastableImplementation]
    [SuppressMessage("Usage", "CA2256", Justification = "Only ConvertTo-Json uses this interface, and it calls only the members below.")]
    private interface IJsonDictionary : IDictionary
    {
        int ICollection.Count => CompactJson.PropertiesOf(this).Count();

        IDictionaryEnumerator IDictionary.GetEnumerator() => CompactJson.Of(this).GetEnumerator();
    }
}
