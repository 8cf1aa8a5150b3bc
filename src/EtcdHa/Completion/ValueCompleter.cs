using System.Collections;
using System.Management.Automation.Language;

namespace EtcdHa.Completion;

/// <summary>The base class of completers for parameters with known values. If no value matches, PowerShell offers file names.</summary>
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

    /// <summary>
    /// Normalizes the partial argument that the user has typed, so that it can be compared with the tab completion values.
    /// </summary>
    private protected virtual string Typed(string word) => word;

    /// <summary>Returns all tab completion values for the parameter, in display order, each with its tooltip.</summary>
    private protected abstract IEnumerable<(string Value, string Tip)> Values(IDictionary bound, CommandAst command);
}
