using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Sequences;

/// <summary>The operator's folder, a copy of each of its earlier versions, and the backups that all operators share.</summary>
internal sealed partial class Workstation : IDisposable
{
    /// <summary>The folder in which a rebuild creates its files, as on a new workstation.</summary>
    public const string Rebuilt = "../rebuilt";

    public const string BackupCertificate = "../backup.crt";

    // A timeout is a legal outcome of a step. Advised commands run with the default timeouts instead.
    private const string ShortTimeouts = "'*-Etcd*:HealthTimeout' = 20; '*-Etcd*:CatchUpTimeout' = 20";

    private readonly List<string> _versions = [];
    private readonly OpenSshHome _home = new();

    public Workstation(string root, Script script)
    {
        string members = string.Join(", ", LabEnvironment.Hosts(script.Size).Select(host => $"{host.Name}={host.Address}"));
        Folder = OperatorFolder.Create(root + "/operator", members, script.Version + "-0");
        Backups = root + "/backups";
        File.AppendAllText(Folder.TopologyFile, "name: prod\n" + (script.HasCaKeyHost ? "" : "caKeyHost: none\n"));
        using var key = RSA.Create(2048);
        using X509Certificate2 certificate = new CertificateRequest("CN=backup", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        File.WriteAllText(Path.GetFullPath(BackupCertificate, Folder.Path), certificate.ExportCertificatePem());
    }

    public OperatorFolder Folder { get; }

    public string Backups { get; }

    public TopologyFile Topology => TopologyFile.Read(Folder.TopologyFile);

    /// <summary>A line from each CA key that a staging folder has contained. The observer searches the hosts for these lines.</summary>
    public HashSet<string> CaKeyLines { get; } = [];

    private string SetAside => Folder.Path + ".current";

    /// <summary>Keeps a copy of the folder if its topology or certificates have changed.</summary>
    public void SaveVersion()
    {
        if (_versions.Count == 0 || Content(_versions[^1]) != Content(Folder.Path))
        {
            _versions.Add($"{Folder.Path}.{_versions.Count}");
            WorkstationFiles.Copy(Folder.Path, _versions[^1]);
        }

        CaKeyLines.UnionWith(Directory.GetFiles(Folder.Staging, "*ca.key", SearchOption.AllDirectories)
            .SelectMany(key => File.ReadLines(key).Skip(1).Take(1)));
    }

    public void ChangeAddress(LabHost from, LabHost to)
    {
        File.WriteAllText(
            Folder.TopologyFile, Regex.Replace(File.ReadAllText(Folder.TopologyFile), $@"\b{Regex.Escape(from.Address)}\b", to.Address));
        SaveVersion();
    }

    /// <summary>If a rebuild has created a topology and a CA, they replace the operator's files.</summary>
    public void AdoptRebuiltFiles()
    {
        string rebuilt = Path.GetFullPath(Rebuilt, Folder.Path);
        if (File.Exists(rebuilt + "/etcd.yaml") && File.Exists(rebuilt + "/etcd-staging/pki/etcd/ca.key"))
        {
            Directory.Delete(Folder.Staging, recursive: true);
            Directory.Move(rebuilt + "/etcd-staging", Folder.Staging);
            File.Move(rebuilt + "/etcd.yaml", Folder.TopologyFile, overwrite: true);
        }

        if (Directory.Exists(rebuilt))
        {
            Directory.Delete(rebuilt, recursive: true);
        }
    }

    /// <summary>Imports the cluster in an empty folder, whose files then replace the operator's. Only the CA key was kept safe.</summary>
    public CommandResult Import(LabHost host)
    {
        Directory.Move(Folder.Path, SetAside);
        Directory.CreateDirectory(Folder.Path);
        CommandResult result = Run(
            $"Import-EtcdCluster {OperatorFolder.SshTarget(host)} -Name prod | Export-EtcdTopology ./etcd.yaml; 'imported'", null, false);
        if (result.IsSuccess)
        {
            foreach (string key in Directory.GetFiles(SetAside + "/etcd-staging/pki", "*ca.key", SearchOption.AllDirectories))
            {
                string copy = Folder.Path + key[SetAside.Length..];
                Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
                File.Copy(key, copy);
            }

            SaveVersion();
        }

        Directory.Delete(SetAside, recursive: true);
        return result;
    }

    /// <summary>Runs a command from an earlier version of the folder. If the command records a change there, that version becomes the
    /// current one, as when a colleague commits it. A version with an outdated CA never does, because the team would lose its CA
    /// key.</summary>
    public CommandResult WithStaleFiles(int age, Func<CommandResult> run)
    {
        if (age == 0 || _versions.Count == 1)
        {
            return run();
        }

        string stale = _versions[Math.Max(0, _versions.Count - 1 - age)];
        Directory.Move(Folder.Path, SetAside);
        WorkstationFiles.Copy(stale, Folder.Path);
        CommandResult result = run();
        if (result.IsRefused || Content(Folder.Path) == Content(stale) || Content(stale, "*ca.key") != Content(SetAside, "*ca.key"))
        {
            Directory.Delete(Folder.Path, recursive: true);
            Directory.Move(SetAside, Folder.Path);
        }
        else
        {
            Directory.Delete(SetAside, recursive: true);
        }

        return result;
    }

    /// <summary>Runs a command in the open session, or in a new process if the command is to be killed.</summary>
    public CommandResult Run(string command, KillPoint? kill, bool hasShortTimeouts)
    {
        string script = $$"""
            & {
                $PSDefaultParameterValues = @{ '*-Etcd*:Verbose' = $true; {{(hasShortTimeouts ? ShortTimeouts : "")}} }
                try { {{command}} } catch { $_ }
            } *>&1 | ForEach-Object {
                if ($_ -isnot [System.Management.Automation.ErrorRecord]) { return "$_" }
                $run = $_.Exception.Operation
                $ids = @($_.FullyQualifiedErrorId.Split(',')[0]) + $run.Errors.ErrorId | Where-Object { $_ } | Select-Object -Unique
                "{{CommandResult.ErrorPrefix}}$($run.Outcome ?? 'Refused') $($ids -join ',') $_ $($_.ErrorDetails.RecommendedAction)"
                if ($ids[0] -eq 'UnexpectedError') { "$($_.Exception)" }
            }
            """;
        return kill is null ? new([.. Folder.Succeed(script).As<string>()], IsKilled: false) : RunAndKill(script, kill);
    }

    public void Dispose()
    {
        Folder.Dispose();
        _home.Dispose();
    }

    private static string Content(string folder, string pattern = "*") => string.Concat(
        Directory.GetFiles(folder, pattern, SearchOption.AllDirectories)
            .Where(file => Path.GetExtension(file) is ".yaml" or ".crt" or ".key").Order(StringComparer.Ordinal).Select(File.ReadAllText));

    // "[3/9] swap-data: Verify again …", but not the line that reports the result of the phase.
    [GeneratedRegex(@"^\[(?<number>\d+)/(?<count>\d+)\] \S+: (?!Completed|Unchanged|Failed)", RegexOptions.None, 1000)]
    private static partial Regex PhaseStart();

    private CommandResult RunAndKill(string script, KillPoint kill)
    {
        using Process process = Folder.Start(script + " | ForEach-Object { [Console]::WriteLine($_) }");
        using var hang = new CancellationTokenSource(OperatorFolder.Timeout);
        using CancellationTokenRegistration guard = hang.Token.Register(process.Kill);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        List<string> lines = [];
        int? last = null;
        while (lines.Count != last && process.StandardOutput.ReadLine() is { } line)
        {
            lines.Add(line);

            // The phase number wraps around, like a member position.
            if (last is null && PhaseStart().Match(line) is { Success: true } phase
                && (kill.Phase - 1) % Number(phase, "count") + 1 == Number(phase, "number"))
            {
                last = lines.Count + kill.Lines;
            }
        }

        bool isKilled = lines.Count == last;
        if (isKilled)
        {
            process.Kill();
        }

        process.WaitForExit();
        if (!isKilled && process.ExitCode != 0)
        {
            throw new InvalidOperationException($"pwsh hung or crashed: {string.Join('\n', lines.TakeLast(20))}\n{errors.Result}");
        }

        return new(lines, isKilled);

        static int Number(Match match, string group) => int.Parse(match.Groups[group].ValueSpan, provider: null);
    }
}
