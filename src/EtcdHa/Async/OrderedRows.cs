namespace EtcdHa.Async;

/// <summary>
/// Writes the rows of parallel hosts in input order, so that the output of two runs can be compared. A host's rows are written as soon as
/// all earlier hosts are done.
/// </summary>
internal sealed class OrderedRows(IPipeline pipeline, int hosts)
{
    private readonly List<object>[] _waiting = [.. Enumerable.Range(0, hosts).Select(_ => new List<object>())];
    private readonly bool[] _ended = new bool[hosts];
    private int _turn;

    /// <param name="host">The index of the host in the input.</param>
    public void Write(int host, object row)
    {
        lock (_waiting)
        {
            if (host == _turn)
            {
                pipeline.WriteObject(row);
            }
            else
            {
                _waiting[host].Add(row);
            }
        }
    }

    /// <summary>Marks a host as done and writes the rows that were waiting for it.</summary>
    public void End(int host)
    {
        lock (_waiting)
        {
            _ended[host] = true;
            while (_turn < hosts && _ended[_turn])
            {
                _turn++;
                if (_turn < hosts)
                {
                    _waiting[_turn].ForEach(pipeline.WriteObject);
                    _waiting[_turn].Clear();
                }
            }
        }
    }
}
