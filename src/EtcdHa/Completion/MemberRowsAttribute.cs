using System.Collections;
using System.Runtime.CompilerServices;
using EtcdHa.Commands;

namespace EtcdHa.Completion;

/// <summary>
/// Lets a parameter of type EtcdMember also accept hashtables and other objects, such as rows from Import-Csv. Their keys or properties
/// must be named like the parameters of New-EtcdMember.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class MemberRowsAttribute : ArgumentTransformationAttribute
{
    // PowerShell silently skips piped input that it cannot convert. An invalid row therefore becomes a placeholder member, which is the key
    // of the row's error here.
    private static readonly ConditionalWeakTable<EtcdMember, Exception> Refused = [];

    // An attribute has no warning stream.
    private static readonly ConditionalWeakTable<object, string?> Warnings = [];

    /// <summary>Stands for an empty row or line, which the cmdlet skips.</summary>
    internal static EtcdMember Blank { get; } = new("", "");

    /// <summary>
    /// Converts each hashtable or row object, such as a row from Import-Csv, to a member. Other input is left for PowerShell to convert.
    /// </summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is object?[] list ? Array.ConvertAll(list, Convert) : Convert(inputData);

    /// <summary>Returns the error of the row that the member was created from; null if the row was valid.</summary>
    internal static Exception? RefusalOf(EtcdMember member) => Refused.TryGetValue(member, out Exception? refusal) ? refusal : null;

    internal static string? WarningOf(EtcdMember member) => Warnings.TryGetValue(member, out string? warning) ? warning : null;

    private static object? Convert(object? item)
    {
        if (NewEtcdMemberCommand.IsBlank(item))
        {
            return Blank;
        }

        if (item.Unwrapped() is not (IDictionary or PSCustomObject))
        {
            return item;
        }

        try
        {
            if (item is PSObject { BaseObject: PSCustomObject } row && NewEtcdMemberCommand.RowProblem(row) is { } problem)
            {
                throw new ArgumentTransformationMetadataException(problem);
            }

            // Each row is a separate call, which would repeat its warning on the host.
            object member = item.Unwrapped() is IDictionary parameters
                ? MadeByAttribute.Create(typeof(NewEtcdMemberCommand), parameters)
                : MadeByAttribute.Create(typeof(NewEtcdMemberCommand), new Hashtable { ["WarningAction"] = ActionPreference.Ignore }, item);
            Warnings.AddOrUpdate(member.Unwrapped()!, NewEtcdMemberCommand.UnknownColumnsWarning(item as PSObject));
            return member;
        }
        catch (ArgumentTransformationMetadataException e)
        {
            var none = new EtcdMember("", "");
            Refused.Add(none, e.InnerException ?? e);
            return none;
        }
    }
}
