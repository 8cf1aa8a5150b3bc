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
    /// The files belong to root, with mode 0600 for the key and 0644 for the certificates. Existing directories keep their modes, because
    /// kubeadm manages them.
    /// </summary>
    public static IReadOnlyList<HostStep> Files(string certificatesDirectory, IReadOnlyList<StagedFile> files) =>
    [
        new DirectoryStep(UnixPath.Parent(certificatesDirectory), MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(certificatesDirectory, MemberSteps.DirectoryMode, Enforce: false),
        new DirectoryStep(UnixPath.Join(certificatesDirectory, "etcd"), MemberSteps.DirectoryMode, Enforce: false),
        .. MemberSteps.RootFiles(certificatesDirectory, files),
    ];
}
