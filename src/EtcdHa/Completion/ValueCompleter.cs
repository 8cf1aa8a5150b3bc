using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>The base class of completers for parameters with known values. If no value matches, PowerShell offers file names.</summary>
public abstract class ValueCompleter : IArgumentCompleter
{
    /// <summary>Returns the values that start with the typed text.</summary>
    public IEnumerable<CompletionResult> CompleteArgument(
        string commandName, string parameterName, string wordToComplete, CommandAst commandAst, IDictionary fakeBoundParameters)
    {
        string typed = Typed(wordToComplete.Trim('\'', '"'));
        return
        [
            .. Values(fakeBoundParameters, commandAst)
                .Where(v => v.Value.StartsWith(typed, StringComparison.OrdinalIgnoreCase))
                .DistinctBy(v => v.Value)
                .Select(v => new CompletionResult(v.Value, v.Value, CompletionResultType.ParameterValue, v.Tip)),
        ];
    }

    /// <summary>Normalizes the typed text to the format of the values.</summary>
    private protected virtual string Typed(string word) => word;

    /// <summary>Returns all values in display order, each with its tooltip.</summary>
    private protected abstract IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command);
}
