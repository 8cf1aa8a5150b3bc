using System.Text.RegularExpressions;

namespace EtcdHa.Completion;

/// <summary>Converts a CSV cell to a parameter value. An empty cell means no value, and <c>;</c> separates several values.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class CsvCellAttribute : ArgumentTransformationAttribute
{
    /// <summary>Whether each value is <c>name=value</c>. A <c>;</c> then separates values only if another name follows it.</summary>
    public bool OfPairs { get; set; }

    /// <summary>Returns null for a blank string and an array for several values. PowerShell converts any other input.</summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
        => inputData.Unwrapped() is not string text ? inputData
            : Regex.Split(text, OfPairs ? @";(?=\s*-*[\w.-]+=)" : ";").Select(v => v.Trim()).Where(v => v.Length > 0).ToArray() switch
            {
                [] => null,
                [var only] => only,
                var several => several,
            };
}
