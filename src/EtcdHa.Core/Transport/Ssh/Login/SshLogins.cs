using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>Prepares the login to one host, and again after an attempt showed that a key cannot sign as it is.</summary>
internal sealed class SshLogins(ResolvedSshTarget target, SshKeyRing ring, SshConnectionLog log)
{
    private readonly List<EtcdSshAuthenticationException> _failed = [];
    private readonly HashSet<string> _unable = [];
    private readonly HashSet<string> _told = [];
    private IReadOnlyList<SshAgentIdentity>? _held;
    private SshAgent? _agent;
    private EtcdSshAuthenticationException? _agentProblem;

    /// <returns>What there is to log in with, and be it nothing: a host may ask for neither key nor password.</returns>
    public async Task<SshLogin> PrepareAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        List<EtcdSshAuthenticationException> skipped = [];
        List<SshIdentityFile> files = [];
        foreach (string path in target.IdentityFiles)
        {
            SshIdentityFile file = await ring.ReadAsync(path, target.KeyPassphrase, cancellationToken);

            // Without its public half the key cannot be offered first and opened later.
            files.Add(file is { CanSign: false, Problem: null, PublicKey: null }
                ? await ring.UnlockAsync(path, target.KeyPassphrase, cancellationToken)
                : file);
        }

        List<(string, SshCertificate)> certificates = Certificates(skipped);
        await QueryAgentAsync(cancellationToken);
        SshSigner AgentSigner(SshAgentIdentity identity) => new SshAgentSigner(_agent!, identity.Listed, cancellationToken);
        SshCandidates ordered = SshCandidates.Order(files, certificates, _held!, AgentSigner, target.IdentitiesOnly, now);
        skipped.AddRange([.. ordered.Skipped, .. _failed]);
        if (_agentProblem is not null)
        {
            skipped.Add(_agentProblem);
        }

        foreach (EtcdSshAuthenticationException reason in skipped.Where(reason => _told.Add(reason.Message)))
        {
            log.Verbose($"{target}: passed over: {reason.Message}");
        }

        SshCandidate[] usable = [.. ordered.Candidates.Where(candidate => !_unable.Contains(candidate.Description))];
        return new SshLogin(target, usable, skipped);
    }

    /// <summary>Takes in that a key could not sign: opens it, or leaves it out from now on.</summary>
    public async Task LearnAsync(SshSignerException failure, CancellationToken cancellationToken)
    {
        if (failure.LockedFile is { } path)
        {
            await ring.UnlockAsync(path, target.KeyPassphrase, cancellationToken);
            return;
        }

        _unable.Add(failure.Candidate.Description);
        _failed.Add(failure.Reason!);
    }

    // As ssh does it: the certificate beside a key is used without being named.
    private List<(string Path, SshCertificate Certificate)> Certificates(List<EtcdSshAuthenticationException> skipped)
    {
        List<(string, SshCertificate)> certificates = [];
        IEnumerable<string> beside = target.IdentityFiles.Select(path => path + "-cert.pub").Where(File.Exists);
        foreach (string path in target.CertificateFiles.Concat(beside).Distinct())
        {
            try
            {
                certificates.Add((path, SshKeyFiles.ReadCertificate(path)));
            }
            catch (EtcdSshAuthenticationException e)
            {
                skipped.Add(e);
            }
        }

        return certificates;
    }

    // Once: an agent that hung or refused is not waited for again.
    private async Task QueryAgentAsync(CancellationToken cancellationToken)
    {
        if (_held is not null)
        {
            return;
        }

        _held = [];
        if (target.IdentityAgent is { } path)
        {
            _agent = new SshAgent(path);
            try
            {
                _held = await _agent.ListAsync(cancellationToken);
                log.Debug($"{target}: the agent {path} holds {_held.Count} keys");
            }
            catch (EtcdSshAuthenticationException e) when (path == SshEnvironment.WindowsAgent && e.InnerException is FileNotFoundException)
            {
                // Windows ships with the ssh-agent service disabled.
                log.Debug($"{target}: no agent is running at {path}");
            }
            catch (EtcdSshAuthenticationException e)
            {
                _agentProblem = e;
            }
        }
    }
}
