namespace EtcdHa.Core.Tests.Host.Kubelet;

/// <summary>
/// crictl, ctr, podman and docker on a host that already has an unrelated image. They log their arguments in TOOL.log. The answers follow
/// the sources of cri-tools 1.12 to 1.38, containerd, CRI-O and the Docker client.
/// </summary>
internal static class FakeImageTool
{
    public const string Id = "sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef";

    private static readonly string OtherId = "sha256:" + new string('f', 64);

    /// <summary>Installs a tool that has already pulled the given images.</summary>
    public static void Install(TestHost host, string tool, params string[] images)
    {
        File.WriteAllLines($"{host.Root}/{tool}.images", images);
        host.Install(tool, $$"""
            echo "{{tool}} $*" >> {{host.Root}}/{{tool}}.log
            for image; do :; done
            has() { grep -qxF -- "${image#name==}" {{host.Root}}/{{tool}}.images; }
            fail() { printf '%s\n' "$1" >&2; exit 1; }
            id={{Id}}
            # CRI-O's IDs have no prefix.
            case $* in *crio.sock*) id=${id#sha256:} ;; esac
            case "{{tool}} $*" in
                *' pull '*) echo "$image" >> {{host.Root}}/{{tool}}.images; echo done ;;
                'crictl version') echo 'RuntimeVersion:  2.0.5' ;;
                # containerd ignores the filter.
                crictl*' images '*) echo {{OtherId}}; ! has || echo "$id" ;;
                crictl*' inspecti '*'--output table '*)
                    echo 'time="2026-01-01T00:00:00Z" level=debug msg="{{OtherId}}"' >&2
                    has || fail 'time="2026-01-01T00:00:00Z" level=fatal msg="no such image \"'"$image"'\" present"'
                    printf 'ID: %s\nTag: %s\nDigest: etcd@{{OtherId}}\nSize: 22MB\n' "$id" "$image" ;;
                ctr*' images ls '*) echo 'REF TYPE DIGEST SIZE'; ! has || echo "${image#name==} application/vnd $id 22MiB" ;;
                'podman image inspect '*) has || fail "Error: $image: image not known"; echo "$id" ;;
                'docker image inspect '*) has || { echo; fail "Error: No such image: $image"; }; echo "$id" ;;
            esac
            """);
    }

    /// <summary>Installs a tool whose runtime does not answer.</summary>
    public static void InstallUnanswered(TestHost host, string tool)
        => host.Install(tool, "echo 'dial unix: connect: connection refused' >&2; exit 1");
}
