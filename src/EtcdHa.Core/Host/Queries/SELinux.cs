namespace EtcdHa.Core.Host.Queries;

/// <summary>What scripts need on a host with SELinux. They label only their own temporary files, and never change the policy.</summary>
internal static class SELinux
{
    /// <summary>For the end of an error, because a denied program reports only "permission denied".</summary>
    public const string Hint = "SELinux is enforcing; to list its denials, run 'ausearch -m avc -ts recent'";

    /// <summary>
    /// Defines <c>is_enforcing</c> and <c>set_label TYPE PATH</c>. A policy that lacks the type may not need it, so a failure is ignored.
    /// </summary>
    public static string Functions { get; } = """
        is_enforcing() { grep -qs 1 /sys/fs/selinux/enforce; }
        set_label() { [ ! -e /sys/fs/selinux/enforce ] || chcon -h -t "$1" -- "$2" 2>/dev/null || :; }

        """.ReplaceLineEndings("\n");
}
