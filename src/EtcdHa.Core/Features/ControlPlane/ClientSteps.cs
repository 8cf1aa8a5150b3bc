using EtcdHa.Core.Documents.Steps;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Builds the steps that install the etcd CA certificate, a client certificate and its key on a control plane host.</summary>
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
    /// Returns the steps that write certificates and a private key to a control plane host. The API server uses these files to connect to
    /// etcd. The files are owned by root. The private key gets mode 0600, and the certificates get mode 0644. The modes of existing
    /// directories are not changed, because kubeadm manages those directories.
    /// </summary>
    public static IReadOnlyList<HostStep> Files(string certificatesDirectory, IReadOnlyList<StagedFile> files) =>
    [
        new DirectoryStep(UnixPath.Parent(certificatesDirectory), MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(certificatesDirectory, MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(UnixPath.Join(certificatesDirectory, "etcd"), MemberSteps.DirectoryMode, Enforce: false),
        .. MemberSteps.RootFiles(certificatesDirectory, files),
    ];
}
