namespace EtcdHa.Async;

/// <summary>
/// Buffers the output of hosts that are processed in parallel, and writes it in host order, so that the order is the same every time. A
/// host's output is written as soon as all preceding hosts are done.
/// </summary>
internal sealed class OrderedRows(IPipeline pipeline, int hosts)
{
    private readonly List<object>[] _waiting = [.. Enumerable.Range(0, hosts).Select(_ => new List<object>())];
    private readonly bool[] _ended = new bool[hosts];
    private int _turn;

    /// <summary>
    /// Writes an output object for one host to the pipeline. To keep the output in host order, the object is buffered if an earlier host in
    /// the cmdlet's host list is not done yet.
    /// </summary>
    /// <param name="host">The position of the host in the cmdlet's list of hosts.</param>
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

    /// <summary>
    /// Marks a host as done, which means that it will produce no more output. Output of later hosts that was buffered while waiting for
    /// this host is then written to the pipeline.
    /// </summary>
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
