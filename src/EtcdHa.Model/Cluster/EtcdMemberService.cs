namespace EtcdHa;

/// <summary>Whether a member serves, as far as can be told.</summary>
public enum EtcdMemberService
{
    /// <summary>It could not be asked: it may serve, or not.</summary>
    Unknown,

    /// <summary>It answers linearizable reads: it has the quorum behind it.</summary>
    Serving,

    /// <summary>It surely does not: no etcd runs, or it answers that it has no leader.</summary>
    NotServing,
}
