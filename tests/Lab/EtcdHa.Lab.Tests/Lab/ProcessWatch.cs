namespace EtcdHa.Lab.Tests.Lab;

/// <summary>Samples the arguments and environment of a host's processes every 50 ms, until it is disposed or has 5000 samples.</summary>
internal sealed class ProcessWatch(LabHost host) : IDisposable
{
    private readonly IDisposable _watch = host.Inject("""
        : > /run/lab-processes
        systemd-run --quiet --collect --unit lab-watch sh -c '
            i=0
            while [ $i -lt 5000 ]; do
                grep -a -H -s . /proc/[0-9]*/cmdline /proc/[0-9]*/environ
                i=$((i + 1)); sleep 0.05
            done | tr "\000" " " | awk "!seen[\$0]++ { print; fflush() }" > /run/lab-processes'
        """, "systemctl stop lab-watch || :; rm -f /run/lab-processes");

    public string Seen() => host.Root("cat /run/lab-processes");

    public void Dispose() => _watch.Dispose();
}
