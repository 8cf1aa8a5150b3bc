using EtcdHa.Core.Transport.Ssh.Config;
using EtcdHa.Core.Transport.Ssh.Connections;
using EtcdHa.Core.Transport.Ssh.HostKeys;
using EtcdHa.Core.Transport.Ssh.Target;

namespace EtcdHa.Core.Transport.Ssh.Login;

/// <summary>
/// Collects the credentials for logging in to one host over SSH. A login can fail because a private key cannot produce a signature, for
/// example because the key is encrypted. Before the next login attempt, this class then either decrypts that key or stops offering it.
/// </summary>
internal sealed class SshLogins(ResolvedSshTarget target, SshKeyRing ring, SshConnectionLog log)
{
    private readonly List<EtcdSshAuthenticationException> _failed = [];
    private readonly HashSet<string> _unable = [];
    private readonly HashSet<string> _warned = [];
    private IReadOnlyList<SshAgentIdentity>? _held;
    private SshAgent? _agent;
    private EtcdSshAuthenticationException? _agentProblem;

    /// <summary>Collects the keys and the password for the next SSH login attempt.</summary>
    /// <returns>The available credentials. Finding none is not an error, because a host may require neither a key nor a password.</returns>
    public async Task<SshLogin> PrepareAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        List<EtcdSshAuthenticationException> skipped = [];
        List<SshIdentityFile> files = [];
        foreach (string path in target.IdentityFiles)
        {
            SshIdentityFile file = await ring.ReadAsync(path, target.KeyPassphrase, cancellationToken);

            // An SSH login starts by offering the public key to the host. If the public key is available only inside the encrypted private
            // key file, decrypt that file now.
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

        foreach (EtcdSshAuthenticationException reason in skipped.Where(reason => _warned.Add(reason.Message)))
        {
            log.Verbose($"{target}: skipped a credential: {reason.Message}");
        }

        SshCandidate[] usable = [.. ordered.Candidates.Where(candidate => !_unable.Contains(candidate.Description))];
        return new SshLogin(target, usable, skipped);
    }

    /// <summary>
    /// Handles a private key that could not sign an SSH login request. An encrypted key file is decrypted for the next login attempt. Any
    /// other key is excluded from later attempts.
    /// </summary>
    public async Task HandleSignerFailureAsync(SshSignerException failure, CancellationToken cancellationToken)
    {
        if (failure.LockedFile is { } path)
        {
            await ring.UnlockAsync(path, target.KeyPassphrase, cancellationToken);
            return;
        }

        _unable.Add(failure.Candidate.Description);
        _failed.Add(failure.Reason!);
    }

    // Reads the SSH user certificates for a login. Like ssh, this method also reads the -cert.pub file next to each private key file, even
    // if the SSH settings do not list that certificate.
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

    // List the ssh-agent's keys only once, so that a hung or failing ssh-agent does not delay every login attempt.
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
                // Do not report a missing ssh-agent as a problem on Windows, where the ssh-agent service is disabled by default.
                log.Debug($"{target}: no SSH agent is running at {path}");
            }
            catch (EtcdSshAuthenticationException e)
            {
                _agentProblem = e;
            }
        }
    }
}
