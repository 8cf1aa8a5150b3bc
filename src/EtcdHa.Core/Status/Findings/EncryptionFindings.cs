using EtcdHa.Core.Status.Advice;
using EtcdHa.Core.Status.Facts;

namespace EtcdHa.Core.Status.Findings;

/// <summary>Reports encryption keys that the next restart of an API server would lose.</summary>
internal static class EncryptionFindings
{
    public static IEnumerable<Finding> FindKeysOnlyInMemory(StatusFacts facts)
    {
        foreach (ControlPlaneCheck host in facts.ControlPlane.Where(host => host.KeysOnlyInMemory.Count > 0))
        {
            string file = TerminalText.Line(host.ApiServer!.Processes[0].NewerEncryptionFile!);
            string evidence = $"Secrets are encrypted with {string.Join(", ", host.KeysOnlyInMemory)}, which {file} has lost since the "
                + "API server started. A restart or a reboot makes them unreadable";
            Proposal add = Proposals.Manual(
                Effect.Reads,
                $"Do not restart the API server on {host.Host}. Add the key to that file again, after the current key. If the key is "
                    + "lost, save the Secrets with kubectl get now.");
            yield return new Finding(EtcdFindingId.EncryptionKeyOnlyInMemory, EtcdFindingSeverity.Critical, host.Host, evidence, add);
        }
    }
}
