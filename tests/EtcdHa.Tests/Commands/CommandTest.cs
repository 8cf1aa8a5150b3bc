using System.Management.Automation;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands;

/// <summary>
/// A session whose location is an empty folder. The member addresses are those of the kubeadm guide, and are not contacted.
/// </summary>
public abstract class CommandTest : IDisposable
{
    /// <summary>The three members of the kubeadm guide, with a fast key algorithm.</summary>
    protected const string Topology =
        "0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" } | New-EtcdTopology -EncryptionAlgorithm ECDSA-P256";

    /// <summary>Three members whose SSH port refuses connections, for a command that tries to connect.</summary>
    protected const string WithoutSsh =
        "0..2 | ForEach-Object { New-EtcdMember \"infra$_\" \"10.0.0.$($_ + 6)\" -SshTarget \"127.0.0.1:$($_ + 1)\" } "
        + "| New-EtcdTopology -EncryptionAlgorithm ECDSA-P256";

    /// <summary>Stages the kubeadm configs, the CA and the certificates of <c>$topology</c> in the default staging folder.</summary>
    protected const string Stage =
        "$topology = " + Topology + "; $null = $topology | New-EtcdKubeadmConfig | New-EtcdCertificateAuthority | New-EtcdCertificateSet;";

    protected CommandTest(params Type[] testCommands)
    {
        Session = new PowerShellSession(import: true, testCommands);
        Session.Runspace.SessionStateProxy.Path.SetLocation(Folder.Path);
    }

    private protected PowerShellSession Session { get; }

    private protected TemporaryFolder Folder { get; } = new();

    public void Dispose()
    {
        Dispose(true);
        GC.SuppressFinalize(this);
    }

    protected virtual void Dispose(bool disposing)
    {
        Session.Dispose();
        Folder.Dispose();
    }

    private protected ScriptResult Run(string script) => Session.Invoke(script).RequireNoErrors();

    private protected T One<T>(string script) => Assert.Single(Run(script).As<T>());

    private protected T[] All<T>(string script) => [.. Run(script).As<T>()];

    /// <summary>Returns the script's only error, terminating or not. It must be an EtcdHa error with a recommended action.</summary>
    private protected ErrorRecord Refusal(string script, string errorId, string command)
    {
        ScriptResult result = Session.Invoke(script);
        IReadOnlyList<ErrorRecord> errors = result.Errors;
        if (result.Terminating is { } terminating)
        {
            errors = [terminating.ErrorRecord, .. result.Errors.Where(e => e.Exception != terminating.ErrorRecord.Exception)];
        }

        ErrorRecord error = Assert.Single(errors);
        string prefix = command.StartsWith("Tests.", StringComparison.Ordinal) ? "EtcdHa." : "EtcdHa.Commands.";
        Assert.Equal($"{errorId},{prefix}{command}Command", error.FullyQualifiedErrorId);
        Assert.NotEmpty(error.ErrorDetails.RecommendedAction);
        Assert.NotNull(error.TargetObject);
        Assert.NotEqual(ErrorCategory.NotSpecified, error.CategoryInfo.Category);
        Assert.IsAssignableFrom<EtcdHaException>(error.Exception);
        return error;
    }
}
