using System.Security.Cryptography;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Host.Sessions;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Host.Kubelet;

/// <summary>
/// Runs the programs of an etcd image on a host, each in a container of its own. The hosts have no etcdutl or etcdctl, and a copy could not
/// be run from a file system that is mounted noexec.
/// </summary>
/// <param name="Command">See <see cref="ImageTool.Run"/>.</param>
internal sealed record EtcdTools(string Image, string Command)
{
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromMinutes(2);

    /// <summary>After <see cref="FindAsync"/>, etcdutl if the image has it (etcd 3.5 and later), otherwise etcdctl.</summary>
    public string Program { get; private init; } = "";

    /// <summary>Whether the command that was found has --bump-revision. A restore lacks it before etcd 3.4.27 and 3.5.10.</summary>
    public bool CanBumpRevision { get; private init; }

    private bool IsOnHost { get; init; }

    /// <summary>Returns null if no tool on the host can run a container.</summary>
    public static EtcdTools? Of(KubeletFacts facts, string image)
    {
        ImageTool? tool = ImagePuller.ToolOf(facts with { ImageTools = [.. facts.ImageTools.Except(["crictl"])] });
        return tool?.Run is { } run ? new(image, run) : null;
    }

    /// <summary>Returns an error if no tool on the host can run a container; otherwise null.</summary>
    public static EtcdHostException? Refusal(KubeletFacts facts, string image, string hostName, EtcdMember member)
    {
        string names = string.Join(", ", ImageTool.Names.Except(["crictl"]));
        return Of(facts, image) is null ? Unavailable(hostName, member, image, $"the host has none of these tools: {names}") : null;
    }

    /// <exception cref="EtcdHostException"><c>EtcdToolUnavailable</c>.</exception>
    public static EtcdTools Require(KubeletFacts facts, string image, string hostName, EtcdMember member)
        => Of(facts, image) ?? throw Refusal(facts, image, hostName, member)!;

    /// <summary>Finds the program that has a command for a data directory, by running its help. The host must have the image.</summary>
    /// <param name="command">Such as <c>snapshot restore</c>.</param>
    /// <exception cref="EtcdHostException"><c>EtcdToolUnavailable</c>, with the output of each attempt.</exception>
    public static async Task<EtcdTools> FindAsync(
        HostSession session, EtcdMember member, string image, string command, CancellationToken cancellationToken,
        KubeletFacts? known = null)
    {
        KubeletFacts facts = known ?? await session.QueryAsync(KubeletFacts.Query, cancellationToken);
        EtcdTools tools = Require(facts, image, session.HostName, member);
        try
        {
            return await tools.FindProgramAsync(session, member, command, cancellationToken);
        }
        catch (EtcdHostException e) when (e.Id == EtcdError.EtcdToolUnavailable && ImageTool.CanonicalName(image) != image)
        {
            EtcdTools canonical = tools with { Image = ImageTool.CanonicalName(image) };
            return await canonical.FindProgramAsync(session, member, command, cancellationToken);
        }
    }

    /// <summary>
    /// Like <see cref="FindAsync"/>, for a host that runs etcd as a service and has its tools. They run in a
    /// <see cref="Confinement"/>, at the lowest priority and without a network.
    /// </summary>
    public static Task<EtcdTools> FindOnHostAsync(
        HostSession session, EtcdMember member, string command, CancellationToken cancellationToken)
    {
        const string Isolated = "unshare --net sh -c 'ip link set lo up && exec nice -n 19 \"$@\"' sh";
        var tools = new EtcdTools("the host", $"{Isolated} {Confinement.Command} \"$folder\"") { IsOnHost = true };
        return tools.FindProgramAsync(session, member, command, cancellationToken);
    }

    /// <summary>
    /// Returns shell code that defines these functions. <c>run PROGRAM …</c> runs a program in the given folder of the host, which is
    /// mounted at <c>$work</c>. <c>serve SECONDS PROGRAM … &amp;</c> starts one in the background, until the time is over or <c>$!</c>
    /// gets a signal. <c>stop_containers FOLDER</c> kills the programs that are left; call it in the exit trap if they write to the folder.
    /// </summary>
    public string Functions(string folder) => $$"""
        {{(IsOnHost ? Confinement.Definition : "")}}folder={{PosixShell.Quote(folder)}}
        work={{(IsOnHost ? "$folder" : "/work")}}
        image={{PosixShell.Quote(Image)}}
        container=etcdha-{{RandomNumberGenerator.GetHexString(12, lowercase: true)}}
        run() { {{Command}} "$@"; }
        serve() { container=$container-server seconds=$1; shift; exec timeout -k 10 "$seconds" {{Command}} "$@"; }
        {{ShellScript.Load("containers.sh")}}

        """.ReplaceLineEndings("\n");

    private async Task<EtcdTools> FindProgramAsync(
        HostSession session, EtcdMember member, string command, CancellationToken cancellationToken)
    {
        string script = Functions("") + $$"""
            folder=$(mktemp -d /run/etcdha-tool.XXXXXX)
            chmod 711 "$folder"
            {{PosixShell.AtExit("rmdir -- \"$folder\"")}}
            for program in etcdutl etcdctl; do
                if ! help=$(run "$program" {{command}} --help 2>&1); then
                    printf 'failed|%s failed: %s\n' "$program" "$(printf '%s\n' "$help" | tail -n 3 | tr '\n' ' ')"
                    continue
                fi
                case $help in *--bump-revision*) echo 'bump|' ;; esac
                case $help in *--data-dir*) printf 'program|%s\n' "$program"; exit 0 ;; esac
                printf 'failed|%s {{command}} has no --data-dir\n' "$program"
            done

            """.ReplaceLineEndings("\n");
        RemoteOutput output = await session.RunAsync("find etcd's tools", script, QueryTimeout, cancellationToken, repeatable: true);
        RemoteAnswer answer = output.ThrowIfFailed().Answer;
        return answer.Value("program") is ("etcdutl" or "etcdctl") and var program
            ? this with { Program = program, CanBumpRevision = answer.Value("bump") is not null }
            : throw Unavailable(session.HostName, member, Image, string.Join("; ", answer.Values("failed").Select(why => why.Trim())));
    }

    private static EtcdHostException Unavailable(string hostName, EtcdMember member, string image, string why)
        => new(EtcdError.EtcdToolUnavailable, hostName, image, why) { Subject = member };
}
