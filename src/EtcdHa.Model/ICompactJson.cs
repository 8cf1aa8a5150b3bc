using System.Collections;
using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;

namespace EtcdHa;

/// <summary>
/// Makes ConvertTo-Json write a record in the short form that <see cref="CompactJson"/> defines. Every public record implements this
/// interface.
/// </summary>
/// <remarks>
/// <para>ConvertTo-Json offers no way to customize its output. It writes all public properties, ignores PowerShell type data, and skips
/// only properties that have Newtonsoft's JsonIgnore attribute. The records' properties must stay public for pipeline binding and for
/// scripts.</para>
/// <para>However, ConvertTo-Json writes an <see cref="IDictionary"/> by its entries instead of its properties. This interface therefore
/// makes a record pretend to be a dictionary, but only while ConvertTo-Json is on the call stack. Every other caller sees a plain record.
/// If a future PowerShell renames its JSON serializer class, the JSON contains all properties again, and <c>OutputTypeTests</c>
/// fails.</para>
/// </remarks>
internal interface ICompactJson : IDynamicInterfaceCastable
{
    private const string Serializer = "Microsoft.PowerShell.Commands.JsonObject";

    bool IDynamicInterfaceCastable.IsInterfaceImplemented(RuntimeTypeHandle interfaceType, bool throwIfNotImplemented)
        => IsDictionary(interfaceType)
            && Array.Exists(new StackTrace().GetFrames(), frame => frame.GetMethod()?.DeclaringType?.FullName == Serializer);

    RuntimeTypeHandle IDynamicInterfaceCastable.GetInterfaceImplementation(RuntimeTypeHandle interfaceType)
        => typeof(IJsonDictionary).TypeHandle;

    // Checks whether a type is IDictionary or ICollection (needed for Count). A record pretends to implement these two interfaces while
    // ConvertTo-Json runs. IEnumerable is left out for speed: PowerShell tests every pipeline object for IEnumerable, and each test would
    // have to capture a stack trace to look for ConvertTo-Json.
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
