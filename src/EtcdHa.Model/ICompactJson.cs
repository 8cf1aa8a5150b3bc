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
/// <para>ConvertTo-Json has no extension point. It reads all public properties by reflection, ignores type data for them, and skips only
/// those that have Newtonsoft's JsonIgnore. The properties must stay public for pipeline binding and for scripts.</para>
/// <para>But ConvertTo-Json first tests whether an object is an <see cref="IDictionary"/>. A record passes that test only while
/// ConvertTo-Json is on the call stack. Every other caller sees a plain record. If a future PowerShell renames its serializer, the
/// JSON becomes verbose again, and <c>OutputTypeTests</c> fails.</para>
/// </remarks>
internal interface ICompactJson : IDynamicInterfaceCastable
{
    private const string Serializer = "Microsoft.PowerShell.Commands.JsonObject";

    bool IDynamicInterfaceCastable.IsInterfaceImplemented(RuntimeTypeHandle interfaceType, bool throwIfNotImplemented)
        => IsDictionary(interfaceType)
            && Array.Exists(new StackTrace().GetFrames(), frame => frame.GetMethod()?.DeclaringType?.FullName == Serializer);

    RuntimeTypeHandle IDynamicInterfaceCastable.GetInterfaceImplementation(RuntimeTypeHandle interfaceType)
        => typeof(IJsonDictionary).TypeHandle;

    // Checks whether a type is one of the two interfaces that a record pretends to implement for ConvertTo-Json: IDictionary, or
    // ICollection (needed for Count). A record must not pretend to implement IEnumerable. PowerShell tests every pipeline object for
    // IEnumerable, and each test would cost a stack trace.
    private static bool IsDictionary(RuntimeTypeHandle type)
        => type.Equals(typeof(IDictionary).TypeHandle) || type.Equals(typeof(ICollection).TypeHandle);

    /// <summary>The members of <see cref="IDictionary"/> that ConvertTo-Json calls.</summary>
    [DynamicInterfaceCastableImplementation]
    [SuppressMessage("Usage", "CA2256", Justification = "Only ConvertTo-Json uses this interface, and it calls only the members below.")]
    private interface IJsonDictionary : IDictionary
    {
        int ICollection.Count => CompactJson.PropertiesOf(this).Count();

        IDictionaryEnumerator IDictionary.GetEnumerator() => CompactJson.Of(this).GetEnumerator();
    }
}
