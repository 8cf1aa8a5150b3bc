using System.Collections;
using System.Collections.ObjectModel;
using System.Reflection;

namespace EtcdHa.Completion;

/// <summary>The flags or variables of a topology or a member, which PowerShell can also index by name.</summary>
/// <typeparam name="T">The type of the items.</typeparam>
public sealed class NamedValues<T> : ReadOnlyCollection<T>
{
    private readonly object _owner;
    private readonly PropertyInfo _property;
    private readonly Func<T, EtcdNameValue> _pair;

    internal NamedValues(object owner, PropertyInfo property, Func<T, EtcdNameValue> pair)
        : base([.. (IEnumerable<T>)property.GetValue(owner)!])
    {
        _owner = owner;
        _property = property;
        _pair = pair;
    }

    private IEnumerable<T> Current => (IEnumerable<T>)_property.GetValue(_owner)!;

    /// <summary>The value with this name. Setting it gives the owner a new list, and null removes the name.</summary>
    /// <param name="name">The name of the flag or variable.</param>
    public object? this[string name]
    {
        get => Current.Where(item => Has(item, name)).Select(item => _pair(item).Value).LastOrDefault();
        set
        {
            List<T> items = [.. Current];
            int place = items.FindIndex(item => Has(item, name));
            items.RemoveAll(item => Has(item, name));
            if (value is not null)
            {
                var added = (IEnumerable<T>)TopologyAdapter.Convert(_property, new Hashtable { [name] = value })!;
                items.InsertRange(place < 0 ? items.Count : place, added);
            }

            _property.SetValue(_owner, items);
        }
    }

    /// <summary>Returns the items, separated by semicolons.</summary>
    public override string ToString() => string.Join(';', this);

    private bool Has(T item, string name) => _pair(item).Name == name.TrimStart('-');
}
