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
    // PowerShell silently skips a piped object that it cannot bind, so an invalid input row would drop a member unnoticed. An invalid row
    // is therefore converted to a placeholder member. This table stores the validation error of each placeholder, and the cmdlet reads the
    // error with RefusalOf.
    private static readonly ConditionalWeakTable<EtcdMember, Exception> Refused = [];

    /// <summary>
    /// Converts each hashtable or row object, such as a row from Import-Csv, to a member. Other input is left for PowerShell to convert.
    /// </summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is object?[] list ? Array.ConvertAll(list, Convert) : Convert(inputData);

    /// <summary>Returns the validation error if the member is a placeholder for an invalid input row; null for a valid member.</summary>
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
