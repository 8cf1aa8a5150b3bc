using System.Text.Json;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Documents.Snapshots;
using Google.Protobuf;

namespace EtcdHa.Core.Cluster.Quorum;

/// <summary>Every API server writes its --client-ca-file to a ConfigMap, so that file is known without a login to its host.</summary>
internal static class PublishedClientCas
{
    /// <summary>Without the API server's prefix.</summary>
    public const string Key = "/configmaps/kube-system/extension-apiserver-authentication";

    private const string Field = "client-ca-file";

    // Each certificate costs a signature check.
    private const int MaxCertificates = 20;

    /// <summary>Returns none for an encrypted or damaged value.</summary>
    public static IEnumerable<CertificateDocument?> In(ByteString value)
    {
        try
        {
            ObjectField? root = ObjectField.Parse(value)?.Root;

            // JSON stores a map as an object, and protobuf as a list of entries.
            ObjectField? file = value.Span.StartsWith("{"u8)
                ? root?["data", 2][Field, 0]
                : root?.All("data", 2).FirstOrDefault(entry => entry["key", 1].Text == Field)?["value", 2];
            return [.. Pem.Certificates(file?.Text ?? "").Take(MaxCertificates).Select(CertificateDocument.Read)];
        }
        catch (Exception e) when (e is InvalidProtocolBufferException or JsonException)
        {
            return [];
        }
    }
}
