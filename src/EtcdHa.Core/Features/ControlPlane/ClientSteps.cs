using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Describes how to install the etcd CA certificate, client certificate and client key on a control plane host.</summary>
internal static class ClientSteps
{
    /// <summary>Validates the path of a certificates directory, and returns the path without a trailing slash.</summary>
    /// <exception cref="EtcdHostException"><c>HostPathInvalid</c>: the path is not absolute, or is the root directory.</exception>
    public static string CertificatesDirectory(string path)
    {
        string directory = path.TrimEnd('/') is { Length: > 0 } trimmed ? trimmed : path;
        MemberSteps.RequireFilePath(directory, EtcdTopology.DefaultCertificatesDirectory);
        return directory;
    }

    /// <summary>
    /// Returns the steps that write the files, owned by root: the key with mode 0600, the certificates with 0644. Existing directories keep
    /// their modes, because on a control plane host they belong to kubeadm.
    /// </summary>
    public static IReadOnlyList<HostStep> Files(string certificatesDirectory, IReadOnlyList<StagedFile> files) =>
    [
        new DirectoryStep(UnixPath.Parent(certificatesDirectory), MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(certificatesDirectory, MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(UnixPath.Join(certificatesDirectory, "etcd"), MemberSteps.DirectoryMode, Enforce: false),
        .. MemberSteps.RootFiles(certificatesDirectory, files),
    ];
}
