using System.Collections;
using System.Runtime.CompilerServices;
using EtcdHa.Commands;

namespace EtcdHa.Completion;

/// <summary>
/// Lets a member parameter accept the input of New-EtcdMember: hashtables of its parameters, and objects with matching properties, such as
/// rows from Import-Csv.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class MemberRowsAttribute : ArgumentTransformationAttribute
{
    // PowerShell skips a piped object that it cannot bind, which would silently drop a member. An invalid row is therefore bound as a
    // placeholder member, and the cmdlet gets its error from RefusalOf.
    private static readonly ConditionalWeakTable<EtcdMember, Exception> Refused = [];

    /// <summary>Creates a member from each hashtable and row. PowerShell converts any other input.</summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is object?[] list ? Array.ConvertAll(list, Convert) : Convert(inputData);

    /// <summary>Returns the error of a placeholder member, or null for a valid member.</summary>
    internal static Exception? RefusalOf(EtcdMember member) => Refused.TryGetValue(member, out Exception? refusal) ? refusal : null;

    private static object? Convert(object? item)
    {
        if (item.Unwrapped() is not (IDictionary or PSCustomObject))
        {
            return item;
        }

        try
        {
            return item.Unwrapped() is IDictionary parameters
                ? MadeByAttribute.Create(typeof(NewEtcdMemberCommand), parameters)
                : MadeByAttribute.Create(typeof(NewEtcdMemberCommand), new Hashtable(), item);
        }
        catch (ArgumentTransformationMetadataException e)
        {
            var none = new EtcdMember("", "");
            Refused.Add(none, e.InnerException ?? e);
            return none;
        }
    }
}
