namespace EtcdHa.Core.Tests.Status.Diagnosis;

internal enum Data
{
    /// <summary>The newest data of the cluster.</summary>
    Own,

    /// <summary>Data from before a restore, with the old cluster ID.</summary>
    Older,
    Empty,

    /// <summary>The data of a second cluster, which has its own CA.</summary>
    Foreign,
}

internal enum Pod
{
    Running,

    /// <summary>The manifest is present, but etcd is not running.</summary>
    Exited,

    /// <summary>Stop-EtcdMember has moved the manifest aside.</summary>
    Stopped,
    NoManifest,
}

internal enum Role
{
    Voter,
    Learner,
    Removed,
}

internal enum Unfinished
{
    None,

    /// <summary>The hosts have the record of a restore, but no data has been replaced.</summary>
    RestorePrepared,

    /// <summary>Like <see cref="RestorePrepared"/>, but the operator no longer wants the restore.</summary>
    RestoreUnwanted,

    /// <summary>The restore has put the data in place that counts as <see cref="Data.Own"/>.</summary>
    RestoreSwapped,
    UpgradeHoldsFirst,
    UpgradeHoldsLast,
    CaRotationHere,
    CaRotationElsewhere,

    /// <summary>The hosts have the record of a repair of the last member.</summary>
    Repair,
}

internal enum Workstation
{
    Fresh,

    /// <summary>The certificates were renewed from another workstation.</summary>
    OldCertificates,

    /// <summary>
    /// The cluster was restored from another workstation, so the topology has the ID of the <see cref="Data.Older"/> data.
    /// </summary>
    OldClusterId,
}

/// <summary>A fault of the host, rather than of etcd.</summary>
internal enum Trouble
{
    None,

    /// <summary>A read-only disk that can be mounted again.</summary>
    FixableCause,

    /// <summary>A read-only disk that must be replaced.</summary>
    PermanentCause,

    /// <summary>The host answers, but not within the default timeout.</summary>
    Slow,

    /// <summary>The disk with the member's data is not mounted. If etcd runs, it has started empty.</summary>
    Unmounted,

    /// <summary>etcd has lost its data, has bootstrapped again with the same IDs, and has accepted a few writes.</summary>
    StartedEmpty,
}

internal readonly record struct ModelHost(Role Role, Data Data, Pod Pod, bool IsReachable = true)
{
    public static ModelHost Healthy => new(Role.Voter, Data.Own, Pod.Running);

    public bool IsUsable => IsReachable && Data != Data.Foreign;

    /// <summary>Whether a restore has moved the manifest of a stacked node's API server away.</summary>
    public bool IsControlPlaneStopped { get; init; }

    public Trouble Trouble { get; init; }

    public bool HasCause => Trouble is Trouble.FixableCause or Trouble.PermanentCause;

    public bool RunsEmpty => Trouble is Trouble.StartedEmpty or Trouble.Unmounted && Pod == Pod.Running;

    public override string ToString()
        => $"{Role}/{Data}/{Pod}{(IsReachable ? "" : "/unreachable")}{(IsControlPlaneStopped ? "/no API server" : "")}"
            + (Trouble == Trouble.None ? "" : $"/{Trouble}");
}

/// <summary>The true state of a cluster. The model uses none of the module's rules.</summary>
internal sealed record ModelCluster(ModelHost[] Hosts, Unfinished Unfinished = Unfinished.None, Workstation Workstation = Workstation.Fresh)
{
    /// <summary>Every state of a host. Without SSH, only the difference between a running and a powered-off host can be seen.</summary>
    public static readonly ModelHost[] HostStates =
    [
        .. from role in Enum.GetValues<Role>()
           from host in (ModelHost[])
           [
               .. Enum.GetValues<Pod>().Select(etcd => new ModelHost(role, Data.Own, etcd)),
               .. from data in (Data[])[Data.Older, Data.Empty]
                  from etcd in (Pod[])[Pod.Running, Pod.Exited, Pod.NoManifest]
                  select new ModelHost(role, data, etcd),
               new(role, Data.Foreign, Pod.Running),
               new(role, Data.Own, Pod.Running, IsReachable: false),
               new(role, Data.Own, Pod.Exited, IsReachable: false),
           ]
           select host,
    ];

    /// <summary>Whether kubeadm manages the members. The first host is then the node of kubeadm init.</summary>
    public bool IsStacked { get; init; }

    /// <summary>The data that has the cluster ID of the topology.</summary>
    public Data Expected => Workstation == Workstation.OldClusterId ? Data.Older : Data.Own;

    public Data Other => Expected == Data.Own ? Data.Older : Data.Own;

    /// <summary>The data that is served with a quorum; null if there is no quorum.</summary>
    public Data? Live
    {
        get
        {
            if (HasQuorum(Expected))
            {
                return Expected;
            }

            return HasQuorum(Other) ? Other : null;
        }
    }

    public bool IsHealthy
        => Live == Expected && Indexes.All(i => IsServing(i) && Hosts[i] is { IsReachable: true, Trouble: Trouble.None });

    /// <summary>Whether kubeadm's first node has started without data. Its manifest lists no other member.</summary>
    public bool IsFirstAlone => IsStacked && Hosts[0].RunsEmpty;

    public IEnumerable<int> Indexes => Enumerable.Range(0, Hosts.Length);

    /// <summary>False if etcd cannot get into this state. It keeps at least one voter, and allows at most one learner.</summary>
    public bool IsPossible => Hosts.Any(h => h.Role == Role.Voter) && Hosts.Count(h => h.Role == Role.Learner) <= 1;

    /// <summary>
    /// Returns every state of three hosts. The members are interchangeable, so states that differ only in order count once.
    /// </summary>
    public static IEnumerable<ModelHost[]> AllOfThree() =>
        from a in Enumerable.Range(0, HostStates.Length)
        from b in Enumerable.Range(a, HostStates.Length - a)
        from c in Enumerable.Range(b, HostStates.Length - b)
        select new[] { HostStates[a], HostStates[b], HostStates[c] };

    /// <summary>Returns the clusters of one and of three members in which a host has a <see cref="Trouble"/>.</summary>
    public static IEnumerable<ModelCluster> WithTroubles(bool isStacked)
    {
        ModelHost up = ModelHost.Healthy;
        ModelHost exited = up with { Pod = Pod.Exited };
        ModelHost[] states =
        [
            up, exited, exited with { IsReachable = false }, exited with { Data = Data.Empty },
            exited with { Trouble = Trouble.FixableCause }, exited with { Trouble = Trouble.PermanentCause },
            up with { IsReachable = false, Trouble = Trouble.Slow }, exited with { Trouble = Trouble.Unmounted },
            up with { Trouble = Trouble.Unmounted }, up with { Trouble = Trouble.StartedEmpty },
        ];
        IEnumerable<ModelHost[]> three = from a in states from b in states from c in states select new[] { a, b, c };

        // An empty member accepts writes only with a quorum of empty members, and only kubeadm's first node can bootstrap.
        return from hosts in three.Concat(states.Select(only => new[] { only }))
               let cluster = new ModelCluster(hosts) { IsStacked = isStacked }
               let empty = hosts.Count(host => host.RunsEmpty)
               where hosts.Any(host => host.Trouble != Trouble.None) && !(isStacked && hosts.Skip(1).Any(host => host.RunsEmpty))
               where empty == 0 || (cluster.Live is not null && empty == hosts.Count(host => host.Pod == Pod.Running))
               select cluster;
    }

    /// <summary>EtcdHa neither upgrades a stacked cluster nor rotates its CA.</summary>
    public static bool CanBeStacked(Unfinished unfinished)
        => unfinished is Unfinished.None or Unfinished.Repair || IsRestore(unfinished);

    public static bool IsRestore(Unfinished unfinished)
        => unfinished is Unfinished.RestorePrepared or Unfinished.RestoreUnwanted or Unfinished.RestoreSwapped;

    /// <summary>Returns the same state on control plane nodes. An unfinished restore has stopped their API servers.</summary>
    public ModelCluster Stacked()
    {
        bool isRestoring = IsRestore(Unfinished);
        return With(Indexes, h => h with { IsControlPlaneStopped = isRestoring && h.Data != Data.Foreign }) with { IsStacked = true };
    }

    /// <summary>Returns a member's role in the cluster with the given data. Before the restore, all members were voters.</summary>
    public Role RoleIn(Data data, int index) => data switch
    {
        Data.Older => Role.Voter,
        _ when IsFirstAlone && index > 0 => Role.Removed,
        _ => Hosts[index].Role,
    };

    /// <summary>Checks whether etcd runs on a host. A removed member exits as soon as it reaches a voter.</summary>
    public bool Runs(int index) => Hosts[index].Pod == Pod.Running && !IsRejected(index);

    public bool IsRejected(int index) => Hosts[index] is { Role: Role.Removed, Data: Data.Own, Pod: Pod.Running or Pod.Exited }
        && Hosts.Any(h => h is { Role: Role.Voter, Data: Data.Own, Pod: Pod.Running });

    public bool IsServing(int index) => Live is { } live && Votes(live, index);

    public bool IsHeld(int index)
        => (Unfinished == Unfinished.UpgradeHoldsFirst && index == 0)
            || (Unfinished == Unfinished.UpgradeHoldsLast && index == Hosts.Length - 1);

    public ModelCluster With(IEnumerable<int> members, Func<ModelHost, ModelHost> change)
        => this with { Hosts = [.. Hosts.Select((host, i) => members.Contains(i) ? change(host) : host)] };

    public override string ToString() => $"{string.Join(", ", Hosts)}; {Unfinished}; {Workstation}{(IsStacked ? "; stacked" : "")}";

    private bool Votes(Data data, int index)
        => Hosts[index].Data == data && Hosts[index].Pod == Pod.Running && RoleIn(data, index) == Role.Voter;

    private bool HasQuorum(Data data)
    {
        int running = 0;
        int voters = 0;
        for (int i = 0; i < Hosts.Length; i++)
        {
            running += Votes(data, i) ? 1 : 0;
            voters += RoleIn(data, i) == Role.Voter ? 1 : 0;
        }

        return 2 * running > voters;
    }
}
