using System.Text;
using EtcdHa.Core.Documents.Kubelet;
using EtcdHa.Core.Host.Certificates;
using EtcdHa.Core.Host.Etcd;
using EtcdHa.Core.Host.Kubelet;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Tests.Configuration.Topology;
using EtcdHa.Core.Tests.Transport.Ssh;
using EtcdHa.Core.Transport.Shell;
using FsCheck;
using FsCheck.Fluent;

namespace EtcdHa.Core.Tests.Host;

/// <summary>A host may send any bytes. Parsers must return a value or throw an <c>EtcdHaException</c>, and never misread a frame.</summary>
public sealed class HostAnswerFuzzTests
{
    private const string Marker = "EtcdHa0123456789";

    private static readonly Config Seeded = Config.QuickThrowOnFailure.WithMaxTest(1500).WithEndSize(60).WithReplay(20261126, 7);

    // Fragments of real responses, and values that a host should never send.
    private static readonly Gen<string> Piece = Gen.Elements(
        "user", "path", "unit", "file", "directory", "absent", "other", "|", "|", "|", "\n", "\n", "\r\n",
        "root:root", "600", "888", "7777777777777777", "-1",
        "18446744073709551615", "1764154000", "kubelet", "v1.33.13", "socket", "containerd", "/run/containerd/containerd.sock",
        "containerd-config", "[plugins", "]",
        "disabled_plugins = [", "SystemdCgroup = true", "crt", "pub", "found", "unreadable", "TUlJ", "=", "loaded", "active", "running",
        "enabled", "\x1f", "\0", "\u001b[31m",
        "lock", "run", "beat", "expiry", "now", "busy", "earlier", "journal", "step", "done", "stopped", "end", "since", "pid", "data",
        "member", "wal", "empty", "changes",
        "E1126 10:00:00.000000       1 server.go:1] failed", "\uFFFD", "\uD800", "é", " ", "'", "\"", "$(reboot)", "begun|");

    private static readonly Gen<string> Text = Piece.ListOf().Select(pieces => string.Concat(pieces));

    private static readonly Gen<byte[]> Bytes = Gen.Frequency(
        (3,
            Gen.Elements(
                $"{Marker} begin\n", $"\n{Marker} end 0\n", $"{Marker} end ", $"\n{Marker} end 99999999999999999999\n",
                $"\n{Marker} end -1\n", Marker, "\n", "0", "x", "\0")
                .ListOf().Select(pieces => Encoding.ASCII.GetBytes(string.Concat(pieces)))),
        (1, ArbMap.Default.GeneratorFor<byte[]>()));

    [Fact]
    public void A_frame_with_any_content_is_decoded_unchanged_despite_surrounding_noise()
        => Prop.ForAll(Bytes.ToArbitrary(), Bytes.ToArbitrary(), (noise, content) =>
        {
            // This marker occurs in neither the noise nor the content.
            byte[] own = Encoding.ASCII.GetBytes("EtcdHaFEDCBA");
            byte[] stream = [.. noise, .. own, .. " begin\n"u8, .. content, .. "\n"u8, .. own, .. " end 7\n"u8, .. noise];

            int? code = RemoteShellProtocol.Decode(stream, "EtcdHaFEDCBA", out ReadOnlySpan<byte> read);

            return code == 7 && read.SequenceEqual(content);
        }).Check(Seeded);

    [Fact]
    public void Decoding_any_stream_gives_bounded_output_and_no_negative_exit_code() => Prop.ForAll(Bytes.ToArbitrary(), stream =>
    {
        int? code = RemoteShellProtocol.Decode(stream, Marker, out ReadOnlySpan<byte> read);
        return read.Length <= stream.Length && code is null or >= 0;
    }).Check(Seeded);

    [Fact]
    public void A_shell_returns_output_or_throws_a_module_exception_for_any_response() =>
        Prop.ForAll(
            Bytes.ToArbitrary(),
            Bytes.ToArbitrary(),
            Gen.Elements<int?>(null, 0, 1, 121, 123, 127, 255).ToArbitrary(),
            (output, error, status) =>
            {
                FakeSshTransport transport = new((_, _) => Task.FromResult(new SshExecResult(status, null, output, error)));
                RemoteShell shell = new(transport, "infra0", markerSource: () => Marker);
                IgnoreModuleException(() => shell
                    .RunAsync(new RemoteScript("try", "true") { AsRoot = true }, CancellationToken.None).GetAwaiter().GetResult());
            }).Check(Seeded);

    [Fact]
    public void Response_parsers_throw_only_module_exceptions_for_any_text()
    {
        Prop.ForAll(Text.ToArbitrary(), text =>
        {
            IgnoreModuleException(() => StatScript.Read(Answer(text), ["/etc/a"], ["kubelet.service"]));
            IgnoreModuleException(() => StatScript.Read(Answer("user|u|g|/h\n" + text), [], []));
            IgnoreModuleException(() => StatScript.ReadUnitLine(Answer(text)));
            IgnoreModuleException(() => PlacedKey.Read(Answer(text), ""));
            IgnoreModuleException(() => FileRead.Parse([new(FileReadKind.Text, "/etc/a")], Answer(text), []));
            IgnoreModuleException(() => DataDirectoryState.Read(Answer(text), Samples.Guide()));
            IgnoreModuleException(() => RuntimeFacts.Read(text));
            IgnoreModuleException(() => KubeletJournal.Excerpt(text));
            IgnoreModuleException(() => RunJournalReader.ReadAll(Answer(text)));
            IgnoreModuleException(() => RunJournalReader.Earlier(Answer(text)));
            IgnoreModuleException(() => RunText.Refusal(new RemoteOutput("infra0", "try", 90, Encoding.UTF8.GetBytes(text), default)));
            IgnoreModuleException(() => KubeletRelease.Read(text));
        }).Check(Seeded);
    }

    [Fact]
    public void Response_parsers_throw_only_module_exceptions_for_any_number()
    {
        Gen<string> number =
            Gen.Elements("0", "644", "999", "888", "18446744073709551615", "9223372036854775807", "99999999999", "", "-1", "x");
        Prop.ForAll(number.ToArbitrary(), number.ToArbitrary(), number.ToArbitrary(), (a, b, c) =>
        {
            IgnoreModuleException(() => StatScript.Read(
                Answer($"user|u|g|/h\npath|file|root:root|{a}|{b}|x\nunit|loaded|active|running|enabled|{c}|\x1fkubelet\x1f"),
                ["/etc/a"],
                ["kubelet.service"]));
            IgnoreModuleException(() => RunJournalReader.ReadAll(Answer(
                $"now|{a}|{b}\nlock|run|1\nlock|pid|{c}\nlock|beat|{b}\nlock|expiry|{c}\nlock|since|{a}\njournal|run|2\n"
                + $"journal|step|{a}|x\njournal|done|{b}|{c}\njournal|end|{c}")));
        }).Check(Seeded);
    }

    [Fact]
    public void Any_error_output_becomes_one_short_line_without_control_characters() => Prop.ForAll(Text.ToArbitrary(), text =>
    {
        byte[] errorOutput = Encoding.UTF8.GetBytes(text + "sudo: " + text);
        string line = RemoteText.LastLines(errorOutput);
        _ = SudoRefusal.Recognize(errorOutput, "infra0", Marker);
        return line.Length is > 0 and <= 801 && !line.Any(char.IsControl);
    }).Check(Seeded);

    [Fact]
    public async Task Garbage_around_a_response_does_not_change_the_parsed_result()
    {
        string[] garbage =
        [
            "\n", "\r\n", "\0", "\u001b]0;title\u0007", "begin\n", "end 0\n", Marker, new string('#', 100_000),
            "Last login: Thu Nov 26\n", "user|evil|evil|/evil\n",
            "path|file|root:root|600|1|x\n", "bash: warning: setlocale: LC_ALL: cannot change locale\n",
        ];
        foreach (string before in garbage)
        {
            foreach (string behind in garbage)
            {
                FakeSshTransport transport = new((command, _) =>
                {
                    SshExecResult answer = FakeSshTransport.Framed(command, 3, "user|u|g|/home/u\n", "said", before);
                    return Task.FromResult(answer with { Output = (byte[])[.. answer.Output.Span, .. Encoding.UTF8.GetBytes(behind)] });
                });
                RemoteOutput read = await new RemoteShell(transport, "infra0")
                    .RunAsync(new RemoteScript("look", "true"), TestContext.Current.CancellationToken);
                Assert.Equal((3, "said"), (read.ExitCode, read.ErrorText));
                Assert.Equal("u", StatScript.Read(read.Answer, [], []).User);
            }
        }
    }

    [Fact]
    public void A_response_that_is_cut_or_damaged_at_any_byte_causes_only_module_exceptions()
    {
        string text = "user|ubuntu|ubuntu|/home/ubuntu\npath|file|root:root|600|1764154000|" + new string('a', 64) + "\n";
        int position = 0;
        bool isCut = true;
        FakeSshTransport transport = new((command, _) =>
        {
            SshExecResult answer = FakeSshTransport.Framed(command, 0, text, "");
            byte[] output = answer.Output.ToArray();
            if (isCut)
            {
                return Task.FromResult(answer with { ExitStatus = null, Output = output.AsMemory(0, Math.Min(position, output.Length)) });
            }

            output[position % output.Length] ^= 0x15;
            return Task.FromResult(answer with { Output = output });
        });
        RemoteShell shell = new(transport, "infra0");
        int length = FakeSshTransport.Framed(
            new FakeCommand("", RemoteShellProtocol.Encode(new RemoteScript("look", "true"), new string('A', 38))),
            0, text, "").Output.Length;
        foreach (bool cut in (bool[])[true, false])
        {
            isCut = cut;
            for (position = 0; position < length; position++)
            {
                IgnoreModuleException(() => StatScript.Read(
                    shell.RunAsync(new RemoteScript("look", "true"), CancellationToken.None).GetAwaiter().GetResult().Answer,
                    ["/etc/a"],
                    []));
            }
        }
    }

    private static RemoteAnswer Answer(string text) => new("infra0", text);

    private static void IgnoreModuleException(Func<object?> read)
    {
        try
        {
            read();
        }
        catch (EtcdHaException)
        {
            // Any other exception fails the test.
        }
    }
}
