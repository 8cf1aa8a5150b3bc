using System.Text;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// Formats a string as a YAML scalar, byte for byte as go-yaml v2 does. The string stays unquoted if possible. A string with a YAML
/// indicator character gets single quotes. A string that has special characters, or that YAML would read as another type, gets double
/// quotes. A string with line feeds becomes a literal block. Long lines are folded at the first space after column 80.
/// </summary>
internal sealed class GoYamlScalar
{
    private const int BestWidth = 80;
    private const int BestIndent = 2;

    private readonly StringBuilder _text = new();
    private readonly Rune[] _runes;
    private readonly int _indent;
    private int _column;

    // Whether the current line has only indentation so far.
    private bool _atLineStart;

    private GoYamlScalar(string value, int column, int indent)
    {
        _runes = [.. value.EnumerateRunes()];
        _column = column;
        _indent = indent;
    }

    /// <summary>The result has no trailing line feed.</summary>
    /// <param name="column">The zero-based column of the scalar's first character.</param>
    public static string Format(string value, int column, int indent)
    {
        YamlScalarAnalysis analysis = YamlScalarAnalysis.Of(value);
        var scalar = new GoYamlScalar(value, column, indent);
        bool hasLines = value.Contains('\n', StringComparison.Ordinal);
        if (hasLines && analysis.BlockAllowed)
        {
            scalar.WriteLiteral();
        }
        else if (hasLines || !YamlScalarAnalysis.ResolvesToString(value))
        {
            scalar.WriteDoubleQuoted();
        }
        else if (analysis.PlainAllowed)
        {
            scalar.WriteFolded(isQuoted: false);
        }
        else if (analysis.SingleQuotedAllowed)
        {
            scalar.Put("'");
            scalar.WriteFolded(isQuoted: true);
            scalar.Put("'");
        }
        else
        {
            scalar.WriteDoubleQuoted();
        }

        return scalar._text.ToString();
    }

    private bool IsSpace(int index) => index < _runes.Length && _runes[index].Value == ' ';

    private void Put(string characters)
    {
        _text.Append(characters);
        _column += characters.EnumerateRunes().Count();
        _atLineStart = false;
    }

    private void PutBreak(string characters)
    {
        _text.Append(characters);
        _column = 0;
        _atLineStart = true;
    }

    private void PutIndent()
    {
        if (!_atLineStart)
        {
            PutBreak("\n");
        }

        _text.Append(' ', Math.Max(0, _indent - _column));
        _column = Math.Max(_column, _indent);
    }

    private void WriteFolded(bool isQuoted)
    {
        bool afterSpace = false;
        bool afterBreak = false;
        for (int i = 0; i < _runes.Length; i++)
        {
            if (IsSpace(i))
            {
                bool isInner = !isQuoted || (i > 0 && i < _runes.Length - 1);
                bool canFold = !afterSpace && isInner && !IsSpace(i + 1);
                if (canFold && _column > BestWidth)
                {
                    PutIndent();
                }
                else
                {
                    Put(" ");
                }

                afterSpace = true;
                continue;
            }

            if (YamlScalarAnalysis.IsBreak(_runes[i]))
            {
                PutBreak(_runes[i].ToString());
                afterBreak = true;
                continue;
            }

            if (afterBreak)
            {
                PutIndent();
            }

            Put(isQuoted && _runes[i].Value == '\'' ? "''" : _runes[i].ToString());
            afterSpace = false;
            afterBreak = false;
        }
    }

    private void WriteDoubleQuoted()
    {
        Put("\"");
        bool afterSpace = false;
        for (int i = 0; i < _runes.Length; i++)
        {
            if (YamlText.NeedsEscape(_runes[i]))
            {
                Put(YamlText.Escape(_runes[i]));
                afterSpace = false;
            }
            else if (IsSpace(i))
            {
                bool isInner = i > 0 && i < _runes.Length - 1;
                if (!afterSpace && isInner && _column > BestWidth)
                {
                    PutIndent();
                    if (IsSpace(i + 1))
                    {
                        Put("\\");
                    }
                }
                else
                {
                    Put(" ");
                }

                afterSpace = true;
            }
            else
            {
                Put(_runes[i].ToString());
                afterSpace = false;
            }
        }

        Put("\"");
    }

    private void WriteLiteral()
    {
        Put("|");
        if (IsSpace(0) || YamlScalarAnalysis.IsBreak(_runes[0]))
        {
            Put($"{BestIndent}");
        }

        Put(ChompingIndicator());
        PutBreak("\n");
        foreach (Rune rune in _runes)
        {
            if (YamlScalarAnalysis.IsBreak(rune))
            {
                PutBreak(rune.ToString());
                continue;
            }

            if (_atLineStart)
            {
                PutIndent();
            }

            Put(rune.ToString());
        }

        // The caller writes its own line ending.
        if (_text[^1] == '\n')
        {
            _text.Length--;
        }
    }

    private string ChompingIndicator()
    {
        if (!YamlScalarAnalysis.IsBreak(_runes[^1]))
        {
            return "-";
        }

        bool endsInEmptyLine = _runes.Length == 1 || YamlScalarAnalysis.IsBreak(_runes[^2]);
        return endsInEmptyLine ? "+" : "";
    }
}
