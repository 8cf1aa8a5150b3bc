using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Configuration.Topology;

/// <summary>
/// The fields of one mapping in the topology file, in the order in which they are written. A row has the field's kind, its YAML name, a
/// getter and a setter. The known names, the reader and the writer follow from the rows.
/// </summary>
/// <param name="create">
/// Supplies the value of an absent field. A field that has this value is not written. Each result must be new, because PowerShell lets
/// users change a record in place.
/// </param>
/// <param name="listed">The fields that the error for an unknown field lists first. The others follow in the order of the rows.</param>
/// <param name="checkedFirst">The fields that are read first, so that their errors come first.</param>
internal sealed class FieldTable<T>(Func<T> create, string[]? listed = null, string[]? checkedFirst = null)
    where T : class
{
    private readonly OrderedDictionary<string, Row> _rows = [];
    private readonly T _defaults = create();

    public string[] Names => [.. (listed ?? []).Union(_rows.Keys)];

    /// <param name="map">A reader that was created with <see cref="Names"/>.</param>
    public T Read(YamlMapReader map)
    {
        T owner = create();
        foreach (string name in (checkedFirst ?? []).Union(_rows.Keys))
        {
            owner = _rows[name].Read(owner, map);
        }

        return owner;
    }

    public void Write(YamlLines yaml, int column, T owner)
    {
        foreach (Row row in _rows.Values.Where(row => !row.IsOmitted(owner)))
        {
            row.Write(yaml, column, owner);
        }
    }

    /// <summary>Writes the mapping as an item of a list, whose dash is in <paramref name="column"/>.</summary>
    public void WriteItem(YamlLines yaml, int column, T owner)
    {
        var fields = new YamlLines();
        Write(fields, column + 2, owner);
        yaml.Line(column, "- " + fields.ToString().TrimStart(' ').TrimEnd('\n'));
    }

    public FieldTable<T> Text(string name, Func<T, string?> get, Func<T, string, T> set) => Custom(
        name, get,
        (owner, map) => map.Text(name) is { } value ? set(owner, value) : owner,
        (yaml, column, value) => yaml.Text(column, name, value));

    public FieldTable<T> RequiredText(string name, Func<T, string> get, Func<T, string, T> set) => Custom(
        name, get,
        (owner, map) => set(owner, map.RequiredText(name)),
        (yaml, column, value) => yaml.Text(column, name, value)).AlwaysWritten();

    public FieldTable<T> Texts(string name, Func<T, IReadOnlyList<string>?> get, Func<T, IReadOnlyList<string>, T> set) => Custom(
        name, get,
        (owner, map) => map.Texts(name) is { } values ? set(owner, values) : owner,
        (yaml, column, values) => yaml.List(column, name, values?.Select(YamlText.Scalar).ToArray()));

    public FieldTable<T> Number(string name, Func<T, int?> get, Func<T, int, T> set) => Custom(
        name, get,
        (owner, map) => map.Number(name) is { } value ? set(owner, value) : owner,
        (yaml, column, value) => yaml.Number(column, name, value));

    public FieldTable<T> Flag(string name, Func<T, bool?> get, Func<T, bool, T> set) => Custom(
        name, get,
        (owner, map) => map.Boolean(name) is { } value ? set(owner, value) : owner,
        (yaml, column, value) => yaml.Flag(column, name, value));

    public FieldTable<T> Duration(string name, Func<T, TimeSpan?> get, Func<T, TimeSpan, T> set) => Custom(
        name, get,
        (owner, map) => map.Duration(name) is { } value ? set(owner, value) : owner,
        (yaml, column, value) => yaml.Duration(column, name, value));

    /// <param name="spell">Returns a value's text in the file. The default is its name in the enumeration.</param>
    public FieldTable<T> Choice<TEnum>(string name, Func<T, TEnum?> get, Func<T, TEnum, T> set, Func<TEnum, string>? spell = null)
        where TEnum : struct, Enum
    {
        spell ??= value => value.ToString();
        Dictionary<string, TEnum?> values = Enum.GetValues<TEnum>().ToDictionary(spell, value => (TEnum?)value);
        return Custom(
            name, get,
            (owner, map) => map.Choice(name, values.GetValueOrDefault, values.Keys) is { } value ? set(owner, value) : owner,
            (yaml, column, value) => yaml.Text(column, name, value is null ? null : spell(value.Value)));
    }

    /// <param name="what">The name of the mapping in errors, if that is not <paramref name="name"/>.</param>
    public FieldTable<T> Mapping<TInner>(
        string name, FieldTable<TInner> fields, Func<T, TInner?> get, Func<T, TInner, T> set, string? what = null)
        where TInner : class => Custom(
        name, get,
        (owner, map) => map.Map(name, what ?? name, fields.Names) is { } inner ? set(owner, fields.Read(inner)) : owner,
        (yaml, column, value) =>
        {
            yaml.Line(column, name + ":");
            fields.Write(yaml, column + 2, value!);
        });

    /// <summary>Adds a field that has a syntax of its own.</summary>
    /// <param name="read">Is also called if the field is absent.</param>
    /// <param name="write">Writes the name and the value. Is not called for the default value.</param>
    public FieldTable<T> Custom<TValue>(
        string name, Func<T, TValue> get, Func<T, YamlMapReader, T> read, Action<YamlLines, int, TValue> write)
    {
        _rows.Add(name, new(read, (yaml, column, owner) => write(yaml, column, get(owner)), owner => Equals(get(owner), get(_defaults))));
        return this;
    }

    /// <summary>Writes the preceding field even if it has its default value.</summary>
    public FieldTable<T> AlwaysWritten()
    {
        int last = _rows.Count - 1;
        _rows.SetAt(last, _rows.GetAt(last).Value with { IsOmitted = _ => false });
        return this;
    }

    private sealed record Row(Func<T, YamlMapReader, T> Read, Action<YamlLines, int, T> Write, Func<T, bool> IsOmitted);
}
