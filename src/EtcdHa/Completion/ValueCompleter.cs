using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>
/// The base class of the tab completers. If no value matches, PowerShell offers file names. This folder also has the attributes that
/// convert parameter values, such as durations and topology paths.
/// </summary>
public abstract class ValueCompleter : IArgumentCompleter
{
    /// <summary>Returns the tab completion values that start with the text that the user has typed.</summary>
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

    /// <summary>Normalizes the typed text for the comparison with the values.</summary>
    private protected virtual string Typed(string word) => word;

    /// <summary>Returns the values in display order.</summary>
    private protected abstract IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command);
}
