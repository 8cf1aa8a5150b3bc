using System.Globalization;
using System.Numerics;
using System.Text.RegularExpressions;

namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>
/// Decides whether a YAML scalar is a number, in the same way as the <c>resolve</c> function of the go-yaml v2 library. A scalar is a
/// number if Go's <c>strconv</c> package can parse it. An integer that exceeds 64 bits, or a float that overflows, counts as a string.
/// </summary>
internal static partial class YamlNumber
{
    public static bool IsNumber(string value)
    {
        if (value.StartsWith('.'))
        {
            return DottedFloat().IsMatch(value) && IsFinite(value.Replace("_", "", StringComparison.Ordinal));
        }

        if (value.Length == 0 || !(value[0] is '+' or '-' || char.IsAsciiDigit(value[0])))
        {
            return false;
        }

        string plain = value.Replace("_", "", StringComparison.Ordinal);
        return (Float().IsMatch(plain) && IsFinite(plain)) || IsPrefixedInteger(plain);
    }

    // The value must fit in 64 bits, or in 63 bits if it has a sign. go-yaml also accepts a sign after the binary prefix, as in 0b-101.
    private static bool IsPrefixedInteger(string plain)
    {
        Match match = PrefixedInteger().Match(plain);
        if (!match.Success)
        {
            return false;
        }

        int shift = char.ToLowerInvariant(match.Groups["prefix"].ValueSpan[0]) switch { 'x' => 4, 'o' => 3, _ => 1 };
        BigInteger magnitude = match.Groups["digits"].Value.Aggregate(
            BigInteger.Zero, (sum, digit) => (sum << shift) + Convert.ToInt32(digit.ToString(), 16));
        return (match.Groups["sign"].Value + match.Groups["inner"].Value) switch
        {
            "" => magnitude <= ulong.MaxValue,
            "-" => magnitude <= (BigInteger)long.MaxValue + 1,
            _ => magnitude <= long.MaxValue,
        };
    }

    private static bool IsFinite(string number) => double.IsFinite(double.Parse(number, NumberStyles.Float, CultureInfo.InvariantCulture));

    [GeneratedRegex(@"\A\.[0-9](_?[0-9])*([eE][-+]?[0-9](_?[0-9])*)?\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex DottedFloat();

    [GeneratedRegex(
        @"\A[-+]?(\.[0-9]+|[0-9]+(\.[0-9]*)?)([eE][-+]?[0-9]+)?\z", RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex Float();

    [GeneratedRegex(
        @"\A((?<sign>[-+]?)0((?<prefix>[xX])(?<digits>[0-9a-fA-F]+)|(?<prefix>[bB])(?<digits>[01]+)|(?<prefix>[oO])(?<digits>[0-7]+))"
            + @"|0(?<prefix>b)(?<inner>[-+])(?<digits>[01]+))\z",
        RegexOptions.CultureInvariant | RegexOptions.ExplicitCapture)]
    private static partial Regex PrefixedInteger();
}
