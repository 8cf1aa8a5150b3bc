using System.Buffers.Binary;
using System.Collections.Concurrent;
using System.Globalization;
using System.Net;
using System.Security.Cryptography.X509Certificates;
using EtcdHa.Core.Cluster.Etcd;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.Logging;

namespace EtcdHa.Core.Tests.Cluster.Etcd;

/// <summary>
/// A gRPC server with mutual TLS that imitates any etcd version. Each method's response is a message, bytes, a status code, or a function
/// of the request. A method without a response returns Unimplemented.
/// </summary>
internal sealed class ScriptedEtcd : IAsyncDisposable
{
    public const string Range = "/etcdserverpb.KV/Range";
    public const string Status = "/etcdserverpb.Maintenance/Status";
    public const string Alarm = "/etcdserverpb.Maintenance/Alarm";
    public const string MemberList = "/etcdserverpb.Cluster/MemberList";
    public const string Authenticate = "/etcdserverpb.Auth/Authenticate";
    public const string Downgrade = "/etcdserverpb.Maintenance/Downgrade";

    private const int FrameHeader = 5;

    private readonly WebApplication _server;
    private readonly X509Certificate2 _certificate;
    private readonly ConcurrentDictionary<string, bool> _connections = new();

    private ScriptedEtcd(WebApplication server, X509Certificate2 certificate)
    {
        _server = server;
        _certificate = certificate;
    }

    public EtcdEndpoint Endpoint => new(new Uri(_server.Urls.Single()));

    /// <summary>The number of connections that have sent a request.</summary>
    public int Connections => _connections.Count;

    public static async Task<ScriptedEtcd> StartAsync(TestCa ca, IReadOnlyDictionary<string, object> answers)
    {
        (string pem, string key) = ca.Issue("infra0", ["127.0.0.1"]);
        var certificate = X509Certificate2.CreateFromPem(pem, key);
        WebApplicationBuilder builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();

        // Like etcd, accept the scheme http over TLS.
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.AllowAlternateSchemes = true);
        builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            listen.UseHttps(certificate, https =>
            {
                https.ClientCertificateMode = ClientCertificateMode.RequireCertificate;
                https.AllowAnyClientCertificate();
            });
        }));
        WebApplication server = builder.Build();
        var etcd = new ScriptedEtcd(server, certificate);
        server.Run(context =>
        {
            etcd._connections[context.Connection.Id] = true;
            return AnswerAsync(context, answers.GetValueOrDefault(context.Request.Path.Value!, StatusCode.Unimplemented));
        });
        await server.StartAsync();
        return etcd;
    }

    public async ValueTask DisposeAsync()
    {
        await _server.DisposeAsync();
        _certificate.Dispose();
    }

    private static async Task AnswerAsync(HttpContext context, object answer)
    {
        using var request = new MemoryStream();
        await context.Request.Body.CopyToAsync(request);
        if (answer is Func<byte[], object> respond)
        {
            answer = respond(request.ToArray()[FrameHeader..]);
        }

        context.Response.ContentType = "application/grpc";
        context.Response.DeclareTrailer("grpc-status");
        if (answer is IMessage or byte[])
        {
            byte[] message = answer is IMessage typed ? typed.ToByteArray() : (byte[])answer;
            byte[] frame = new byte[FrameHeader + message.Length];
            BinaryPrimitives.WriteInt32BigEndian(frame.AsSpan(1), message.Length);
            message.CopyTo(frame, FrameHeader);
            await context.Response.Body.WriteAsync(frame);
        }

        var status = answer is StatusCode code ? code : StatusCode.OK;
        context.Response.AppendTrailer("grpc-status", ((int)status).ToString(CultureInfo.InvariantCulture));
        context.Response.AppendTrailer("grpc-message", status == StatusCode.OK ? "" : "unknown method");
    }
}
