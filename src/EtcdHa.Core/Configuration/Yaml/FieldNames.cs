namespace EtcdHa.Core.Configuration.Yaml;

/// <summary>Suggests the correct name for a misspelled field in a YAML file.</summary>
internal static class FieldNames
{
    /// <summary>Returns null if no known name is similar enough.</summary>
    public static string? Nearest(string name, IEnumerable<string> known)
    {
        int allowed = Math.Max(1, name.Length / 3);
        return known
            .Select(field => (Field: field, Distance: Distance(name.ToLowerInvariant(), field.ToLowerInvariant())))
            .Where(c => c.Distance <= allowed)
            .OrderBy(c => c.Distance)
            .Select(c => c.Field)
            .FirstOrDefault();
    }

    // Levenshtein's edit distance.
    private static int Distance(string a, string b)
    {
        int[] previous = [.. Enumerable.Range(0, b.Length + 1)];
        for (int i = 1; i <= a.Length; i++)
        {
            int[] current = new int[b.Length + 1];
            current[0] = i;
            for (int j = 1; j <= b.Length; j++)
            {
                int substitution = previous[j - 1] + (a[i - 1] == b[j - 1] ? 0 : 1);
                current[j] = Math.Min(substitution, Math.Min(previous[j], current[j - 1]) + 1);
            }

            previous = current;
        }

        return previous[^1];
    }
}
