namespace EtcdHa.Async;

/// <summary>Writes the output of parallel hosts in host order, as soon as all preceding hosts are done.</summary>
internal sealed class OrderedRows(IPipeline pipeline, int hosts)
{
    private readonly List<object>[] _waiting = [.. Enumerable.Range(0, hosts).Select(_ => new List<object>())];
    private readonly bool[] _ended = new bool[hosts];
    private int _turn;

    /// <param name="host">The position of the host in the cmdlet's list.</param>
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

    /// <summary>Marks a host as done, and writes the output of later hosts that waited for it.</summary>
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
                    pipeline.WriteObjects(_waiting[_turn]);
                    _waiting[_turn].Clear();
                }
            }
        }
    }
}
