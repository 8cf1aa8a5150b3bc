using EtcdHa.Core.Documents.DesiredState;
using EtcdHa.Core.Host.Records;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.Install;

/// <summary>Records the unfinished installation on a host just before its manifest is written. A refused host stays unchanged.</summary>
internal sealed class InstallationRecordHook(HostSession session, IChangeHook inner, Action recorded) : IChangeHook
{
    public async Task StartingAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken)
    {
        await inner.StartingAsync(changes, cancellationToken);
        if (changes.Any(change => change.Path == MemberItems.ManifestPath))
        {
            string script = new OperationRecord(OperationKind.Installation).BeginScript();
            (await session.ChangeAsync(OperationRecord.BeginStep, script, RemoteScript.DefaultTimeout, cancellationToken))
                .ThrowIfNotWritten();
            recorded();
        }
    }

    public Task EndedAsync(IReadOnlyList<ItemChange> changes, CancellationToken cancellationToken)
        => inner.EndedAsync(changes, cancellationToken);
}
