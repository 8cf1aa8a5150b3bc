using System.Text.RegularExpressions;

namespace EtcdHa.Completion;

/// <summary>Converts a CSV cell to a parameter value. An empty cell means no value, and <c>;</c> separates several values.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class CsvCellAttribute : ArgumentTransformationAttribute
{
    /// <summary>
    /// Whether the cell holds <c>name=value</c> pairs. It is then split only before <c>name=</c>, so a value may contain a semicolon.
    /// </summary>
    public bool OfPairs { get; set; }

    /// <summary>Returns null for a blank cell, a string for one value, and an array for several. Other input is unchanged.</summary>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        if (inputData.Unwrapped() is not string text)
        {
            return inputData;
        }

        string separator = OfPairs ? @";(?=\s*-*[\w.-]+=)" : ";";
        string[] values = [.. Regex.Split(text, separator).Select(value => value.Trim()).Where(value => value.Length > 0)];
        return values switch
        {
            [] => null,
            [var only] => only,
            _ => values,
        };
    }
}
