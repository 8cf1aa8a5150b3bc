using EtcdHa.Core.Cluster.History;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;

namespace EtcdHa.Core.Staging;

/// <summary>
/// Keeps the three copies of a topology consistent: the operator's variable, the file that it was read from, and topology.yaml in the
/// staging folder. With the staged copy, a script can call New-EtcdTopology on every run, and still get the same token and the same files.
/// </summary>
/// <remarks>
/// <para>Commands record some fields in the file and in the staged copy. They cannot update a variable, and may fail to update the file.
/// So each recorded field has a rule, and all other fields are those of the variable.</para>
/// <list type="bullet">
/// <item>UID and caKeyHost: the file's, or else the variable's, or else the staged one.</item>
/// <item>Cluster ID: the file's, unless the staged copy confirms the variable's. The staged ID fills a gap.</item>
/// <item>Token: it goes with the cluster ID. A generated token gives way to the file's or the staged one.</item>
/// <item>Control plane hosts: the file's, or else the staged hosts together with the variable's.</item>
/// <item>Backup schedule: the file's, or else the staged one. The variable may still have a schedule that a command has removed, so its
/// schedule counts only if neither copy exists.</item>
/// </list>
/// <para>If the staged copy then has another ID or token, one of the copies is outdated, and the command is refused.</para>
/// </remarks>
internal static class TopologyStore
{
    /// <summary>Returns the topology with the recorded fields that the rules above choose.</summary>
    /// <exception cref="EtcdStagingException">See <see cref="WithStaged"/>.</exception>
    public static EtcdTopology Resolve(EtcdTopology topology, string stagingPath)
    {
        topology = WithFile(topology, stagingPath);
        topology = WithStaged(topology, stagingPath);
        return WithSettings(topology, stagingPath);
    }

    /// <summary>Saves recorded fields in the staged copy and in the operator's file. A copy that does not exist is skipped.</summary>
    /// <param name="change">Called once for each copy.</param>
    /// <param name="warn">Receives a warning if the operator's file cannot be updated. This failure does not stop the command, because the
    /// cluster has already been changed.</param>
    /// <returns>The changed topology.</returns>
    /// <exception cref="EtcdStagingException">The staging folder cannot be written.</exception>
    public static EtcdTopology Update(
        EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change, Action<Message> warn)
    {
        if (FindStaged(stagingPath) is { } staged)
        {
            // Writing an unchanged copy would hide the operator's edits in it.
            EtcdTopology changed = change(staged);
            if (!AreEqual(changed, staged))
            {
                WriteStaged(changed, stagingPath);
            }
        }

        UpdateFile(topology, stagingPath, change, warn);
        return change(topology);
    }

    /// <summary>The part of <see cref="Update"/> for a command that writes the staged copy itself.</summary>
    public static void UpdateFile(EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change, Action<Message> warn)
    {
        if (topology.Path is null || topology.Path == new StagingFolder(stagingPath).TopologyPath)
        {
            return;
        }

        try
        {
            EditFile(topology, stagingPath, change);
        }
        catch (EtcdHaException e)
        {
            warn($"The topology file was not updated. {e.Message} "
                + "Fix this error, then update the file by running:" + CommandText.Refresh(topology, stagingPath));
        }
    }

    /// <summary>
    /// Every command saves the operator's file through this method. If the file lacks the cluster's identity, it gets that of the staged
    /// copy, which has recorded it before.
    /// </summary>
    /// <param name="topology">Must have a file.</param>
    /// <exception cref="EtcdHaException">The file cannot be read or written, or it now describes another cluster.</exception>
    public static void EditFile(EtcdTopology topology, string stagingPath, Func<EtcdTopology, EtcdTopology> change)
    {
        EtcdTopology? staged = FindStaged(stagingPath);
        TopologyFiles.Edit(topology.Path!, file =>
        {
            EtcdTopology changed = change(file);
            if (!IsSameCluster(file, topology) && !IsSameCluster(changed, topology))
            {
                throw new EtcdStagingException(EtcdError.TopologyFileUnwritable, topology.Path, "it now describes another cluster");
            }

            return WithIdentityOf(changed, staged);
        });
    }

    private static EtcdTopology WithIdentityOf(EtcdTopology file, EtcdTopology? staged)
    {
        if (staged?.ClusterId is null || file.ClusterUid is not null || !IsSameCluster(staged, file))
        {
            return file;
        }

        bool hasSameId = file.ClusterId is null || file.ClusterId == staged.ClusterId;
        bool hasSameToken = IsTokenPending(file) || file.InitialClusterToken == staged.InitialClusterToken;
        return hasSameId && hasSameToken ? file with { ClusterId = staged.ClusterId, ClusterUid = staged.ClusterUid } : file;
    }

    /// <summary>Checks whether the topology, or its file, has no cluster UID.</summary>
    public static bool LacksIdentity(EtcdTopology topology)
        => topology.ClusterUid is null || TryLoadFile(topology) is { ClusterUid: null };

    private static EtcdTopology? TryLoadFile(EtcdTopology topology) => topology.Path is null ? null : TopologyFiles.TryLoad(topology.Path);

    /// <summary>Saves the ID and the UID of a cluster in both copies of the topology. Existing values are kept.</summary>
    public static EtcdTopology RecordIdentity(EtcdTopology topology, string stagingPath, string clusterId, string uid, Action<Message> warn)
    {
        return Update(topology, stagingPath, copy => IsSameCluster(copy, topology) ? WithIdentity(copy) : copy, warn);

        EtcdTopology WithIdentity(EtcdTopology copy)
            => copy with { ClusterId = copy.ClusterId ?? clusterId, ClusterUid = copy.ClusterUid ?? uid };
    }

    /// <summary>Returns the topology of a new cluster with the same hosts and settings.</summary>
    public static EtcdTopology WithoutIdentity(EtcdTopology topology) => topology with
    {
        ClusterId = null,
        ClusterUid = null,
        InitialClusterToken = null,
        InitialClusterTokenGenerated = true,
        MemberListGuessed = false,
    };

    /// <summary>
    /// Moves the cluster's files from the staging folder to another one, and then removes the identity from the operator's file. Until both
    /// are done, one of the copies still prevents a second bootstrap.
    /// </summary>
    /// <exception cref="EtcdHaException">A file cannot be moved or written.</exception>
    public static EtcdTopology ForgetIdentity(EtcdTopology topology, string stagingPath, string keptPath)
    {
        var folder = new StagingFolder(stagingPath);
        foreach (string entry in folder.ClusterEntries())
        {
            folder.Files.MoveInto(entry, keptPath);
        }

        EtcdTopology fresh = WithoutIdentity(topology);
        if (topology.Path == folder.TopologyPath)
        {
            WriteStaged(fresh, stagingPath);
        }
        else if (topology.Path is not null)
        {
            EditFile(topology, stagingPath, WithoutIdentity);
        }

        return fresh;
    }

    /// <summary>
    /// Records the cluster ID and UID if a health check shows that the cluster bootstrapped from this staging folder has a quorum.
    /// </summary>
    /// <param name="uid">Null if the caller cannot record a UID on the hosts. The UID is then the one that an import would derive.</param>
    public static EtcdTopology RecordFirstBuild(
        EtcdTopology topology, string stagingPath, IEnumerable<EtcdEndpointHealth> health, Action<Message> warn, string? uid = null)
    {
        if (topology.ClusterId is not null || !EtcdIds.AreKnown(topology))
        {
            return topology;
        }

        string id = EtcdIds.Hex(EtcdIds.ClusterId(topology));
        if (!health.Any(row => row.HasQuorum == true && row.ClusterId == id) || (uid is null && FindStaged(stagingPath) is null))
        {
            return topology;
        }

        var folder = new StagingFolder(stagingPath);
        uid ??= ClusterUid.Derive(id, StagedMember.ReadCa(folder)?.Document?.Sha256);
        return RecordIdentity(topology, stagingPath, id, uid, warn);
    }

    /// <summary>
    /// The part of <see cref="Resolve"/> that takes the ID, the UID, the token and caKeyHost from the operator's file. A file that now
    /// describes another cluster is ignored.
    /// </summary>
    public static EtcdTopology WithFile(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? file = IfSameCluster(TryLoadFile(topology), topology);
        if (file is null)
        {
            return topology;
        }

        // An export fixes the token in the file, and may keep the one that the file already has.
        if (HasReplaceableToken(topology) && !IsTokenPending(file))
        {
            topology = WithTokenOf(file, topology);
        }

        if (file.CaKeyHost is not null && CanTakeCaKeyHost(topology, file))
        {
            topology = topology with { CaKeyHost = file.CaKeyHost };
        }

        bool confirmsMemberList = !file.MemberListGuessed && HasSameAddresses(file, topology);
        topology = topology with
        {
            ClusterUid = file.ClusterUid ?? topology.ClusterUid,
            MemberListGuessed = topology.MemberListGuessed && !confirmsMemberList,
        };
        return KeepsClusterId(topology, file, stagingPath) ? topology : WithClusterIdOf(file, topology);
    }

    // The cluster ID is computed from the token, so both come from the file.
    private static EtcdTopology WithClusterIdOf(EtcdTopology file, EtcdTopology topology)
    {
        if (IsTokenPending(file))
        {
            // The file has no token yet. The variable's stays, but counts as generated, so that the staged token can replace it.
            return topology with { ClusterId = file.ClusterId, InitialClusterTokenGenerated = true };
        }

        return WithTokenOf(file, topology) with { ClusterId = file.ClusterId };
    }

    private static EtcdTopology WithTokenOf(EtcdTopology file, EtcdTopology topology) => topology with
    {
        InitialClusterToken = file.InitialClusterToken,
        InitialClusterTokenGenerated = file.InitialClusterTokenGenerated,
    };

    // A token that was generated for the variable means nothing until a cluster has started with it.
    private static bool HasReplaceableToken(EtcdTopology topology) => topology.InitialClusterTokenGenerated && topology.ClusterId is null;

    private static bool KeepsClusterId(EtcdTopology topology, EtcdTopology file, string stagingPath)
    {
        if (file.ClusterId == topology.ClusterId)
        {
            return true;
        }

        if (topology.ClusterId is null)
        {
            return false;
        }

        // The file is from before the installation, and an earlier cmdlet of the pipeline has found the cluster on the hosts.
        if (file.ClusterId is null && file.InitialClusterToken == topology.InitialClusterToken)
        {
            return true;
        }

        // An earlier command may have written the ID to the staged copy, and then failed to write it to the file.
        EtcdTopology? staged = TopologyFiles.TryLoad(new StagingFolder(stagingPath).TopologyPath);
        return staged?.ClusterId == topology.ClusterId;
    }

    /// <summary>The part of <see cref="Resolve"/> that fills in the ID, the UID, the token and caKeyHost from the staged copy.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenMismatch</c>, <c>StagingClusterIdMismatch</c>: the topology and the staging
    /// folder have a different token or cluster ID, so one of them is outdated. <c>StagingFolderClusterMismatch</c>: the staging folder
    /// belongs to another cluster.</exception>
    public static EtcdTopology WithStaged(EtcdTopology topology, string stagingPath)
    {
        if (FindOwn(topology, stagingPath) is not { } staged)
        {
            return topology;
        }

        topology = WithCaKeyHost(topology, staged);
        if (topology.ClusterUid is null && staged.ClusterUid is not null)
        {
            topology = topology with { ClusterUid = staged.ClusterUid };
        }

        bool hasSameToken = !IsTokenPending(topology) && staged.InitialClusterToken == topology.InitialClusterToken;
        if (hasSameToken || IsTokenPending(staged))
        {
            return WithStagedClusterId(topology, staged, stagingPath);
        }

        return WithStagedToken(topology, staged, stagingPath);
    }

    private static EtcdTopology WithStagedClusterId(EtcdTopology topology, EtcdTopology staged, string stagingPath)
    {
        if (staged.ClusterId is null || staged.ClusterId == topology.ClusterId)
        {
            return topology;
        }

        if (topology.ClusterId is null)
        {
            return topology with { ClusterId = staged.ClusterId };
        }

        CommandLine refresh = CommandText.Refresh(topology, stagingPath);
        throw new EtcdStagingException(EtcdError.StagingClusterIdMismatch, stagingPath, staged.ClusterId, topology.ClusterId, refresh);
    }

    private static EtcdTopology WithStagedToken(EtcdTopology topology, EtcdTopology staged, string stagingPath)
    {
        // Only a generated token gives way. The operator has chosen any other.
        if (!topology.InitialClusterTokenGenerated || staged.InitialClusterToken is null)
        {
            CommandLine refresh = CommandText.Refresh(topology, stagingPath);
            throw new EtcdStagingException(
                EtcdError.StagingTokenMismatch, stagingPath, DescribeToken(staged), DescribeToken(topology), refresh);
        }

        // The cluster ID is computed from the token, so an ID that belongs to the replaced token is dropped.
        string? ownId = IsTokenPending(topology) ? topology.ClusterId : null;
        return topology with { InitialClusterToken = staged.InitialClusterToken, ClusterId = staged.ClusterId ?? ownId };
    }

    /// <summary>Like <see cref="WithStaged"/>, but takes nothing from a guess, which an import replaces.</summary>
    /// <inheritdoc cref="WithStaged" path="/exception"/>
    public static EtcdTopology WithStagedUnlessGuessed(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? staged = FindStaged(stagingPath);
        bool isGuess = staged is not null && staged.MemberListGuessed && SharesAddress(staged, topology);
        return isGuess ? topology : WithStaged(topology, stagingPath);
    }

    /// <summary>The part of <see cref="Resolve"/> for the control plane hosts and the backup schedule.</summary>
    public static EtcdTopology WithSettings(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? file = IfSameCluster(TryLoadFile(topology), topology);
        EtcdTopology? staged = IfSameCluster(FindStaged(stagingPath), topology);
        if (file is null && staged is null)
        {
            return topology;
        }

        // An empty list in the variable says that the cluster has no control plane, so the staged hosts are not added to it.
        EtcdTopology sourceOfHosts = topology;
        if (file?.ControlPlane is not null)
        {
            sourceOfHosts = file;
        }
        else if (staged?.ControlPlane is not null && topology.ControlPlane is not [])
        {
            sourceOfHosts = staged.WithControlPlaneHosts(topology.ControlPlaneHosts());
        }

        EtcdTopology current = topology with
        {
            ControlPlane = sourceOfHosts.ControlPlane,
            ControlPlaneCertificatesDir = sourceOfHosts.ControlPlaneCertificatesDir,
            BackupSchedule = file?.BackupSchedule ?? staged?.BackupSchedule,
        };
        return current == topology ? topology : current;
    }

    private static bool SharesAddress(EtcdTopology one, EtcdTopology other)
        => one.Members.IntersectBy(other.Members.Select(m => m.Address), m => m.Address).Any();

    private static bool HasSameAddresses(EtcdTopology one, EtcdTopology other)
        => one.Members.Select(m => m.Address).ToHashSet().SetEquals(other.Members.Select(m => m.Address));

    private static EtcdTopology? IfSameCluster(EtcdTopology? copy, EtcdTopology topology)
        => copy is not null && IsSameCluster(copy, topology) ? copy : null;

    /// <summary>
    /// Adds what commands have recorded in a file to the topology that is about to replace it, if both describe the same cluster. A script
    /// can then create and export its topology on every run.
    /// </summary>
    public static EtcdTopology WithRecorded(EtcdTopology topology, EtcdTopology file)
    {
        // The topology was read from this file, so a field that it lacks was removed on purpose.
        bool isEditOfFile = topology.Path == file.Path && topology.ClusterId == file.ClusterId;
        if (isEditOfFile || !IsSameCluster(file, topology))
        {
            return topology;
        }

        bool hasFileRecordedCluster = file.InitialClusterToken is not null || file.ClusterId is not null;
        bool takesToken = HasReplaceableToken(topology) && hasFileRecordedCluster;
        if (!takesToken && topology.InitialClusterToken != file.InitialClusterToken)
        {
            // Another token makes another cluster on the same hosts.
            return topology;
        }

        // So does another name, unless the topology has a cluster ID. The cluster has then only been renamed.
        if (topology.ClusterId is null && topology.Name != file.Name)
        {
            return topology;
        }

        EtcdTopology sourceOfHosts = topology.ControlPlane is null ? file : topology;
        return WithCaKeyHost(topology, file) with
        {
            InitialClusterToken = file.InitialClusterToken,
            InitialClusterTokenGenerated = takesToken ? file.InitialClusterTokenGenerated : topology.InitialClusterTokenGenerated,
            ClusterId = topology.ClusterId ?? file.ClusterId,
            ClusterUid = topology.ClusterUid ?? file.ClusterUid,
            MemberListGuessed = topology.ClusterId is null ? file.MemberListGuessed : topology.MemberListGuessed,
            ControlPlane = sourceOfHosts.ControlPlane,
            ControlPlaneCertificatesDir = sourceOfHosts.ControlPlaneCertificatesDir,
            BackupSchedule = topology.BackupSchedule ?? file.BackupSchedule,
        };
    }

    /// <summary>Fills in a missing caKeyHost from another copy, if the topology has that member.</summary>
    public static EtcdTopology WithCaKeyHost(EtcdTopology topology, EtcdTopology? other)
    {
        if (topology.CaKeyHost is null && other is not null && CanTakeCaKeyHost(topology, other))
        {
            return topology with { CaKeyHost = other.CaKeyHost };
        }

        return topology;
    }

    private static bool CanTakeCaKeyHost(EtcdTopology topology, EtcdTopology other)
        => other.CaKeyHost == EtcdTopology.NoCaKeyHost || topology.Members.Any(other.HasCaKey);

    /// <summary>Throws if the staging folder belongs to another cluster.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingFolderClusterMismatch</c>.</exception>
    public static void RefuseForeign(EtcdTopology topology, string stagingPath) => FindOwn(topology, stagingPath);

    private static EtcdTopology? FindOwn(EtcdTopology topology, string stagingPath)
    {
        EtcdTopology? staged = FindStaged(stagingPath);
        if (staged is not null && !IsSameCluster(staged, topology))
        {
            throw new EtcdStagingException(EtcdError.StagingFolderClusterMismatch, stagingPath, staged, topology);
        }

        return staged;
    }

    /// <exception cref="EtcdStagingException"><c>StagingTopologyMissing</c>: the staging folder has no topology.</exception>
    public static EtcdTopology ReadStaged(string stagingPath)
    {
        string path = new StagingFolder(stagingPath).TopologyPath;
        return FindStaged(stagingPath) ?? throw new EtcdStagingException(EtcdError.StagingTopologyMissing, path);
    }

    /// <summary>Gives a topology without a file the path of its staged copy, if a printed command can use that copy instead.</summary>
    public static EtcdTopology WithPrintablePath(EtcdTopology topology, string stagingPath)
    {
        if (topology.Path is not null || TopologySecrets.AreIn(topology))
        {
            return topology;
        }

        if (FindStaged(stagingPath) is { } staged && AreEqual(staged, topology))
        {
            return topology with { Path = new StagingFolder(stagingPath).TopologyPath };
        }

        return topology;
    }

    /// <summary>Checks whether the topology's file is topology.yaml in a staging folder, as it is after an import.</summary>
    public static bool IsStagedCopy(EtcdTopology topology)
        => topology.Path is { } path && new StagingFolder(Path.GetDirectoryName(path)!).IsTopology(path, topology);

    public static bool AreEqual(EtcdTopology one, EtcdTopology other) => StagedText(one) == StagedText(other);

    /// <summary>Generates the initial-cluster-token if it is still pending.</summary>
    public static EtcdTopology WithToken(EtcdTopology topology, Func<int, byte[]> randomBytes)
        => IsTokenPending(topology) ? topology with { InitialClusterToken = InitialClusterToken.New(randomBytes) } : topology;

    /// <summary>Throws if the token is still pending. A token generated here would not be saved, and would differ on every call.</summary>
    /// <exception cref="EtcdStagingException"><c>StagingTokenMissing</c>.</exception>
    public static void RequireToken(EtcdTopology topology)
    {
        if (IsTokenPending(topology))
        {
            throw new EtcdStagingException(EtcdError.StagingTokenMissing, topology);
        }
    }

    /// <summary>Writes the topology into the staging folder, unless the file already has the same content.</summary>
    public static void WriteStaged(EtcdTopology topology, string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        folder.WriteGenerated(folder.TopologyPath, StagedText(topology));
    }

    public static EtcdTopology? FindStaged(string stagingPath)
    {
        var folder = new StagingFolder(stagingPath);
        return folder.Files.ReadText(folder.TopologyPath) is { } text ? TopologyFile.Read(text, folder.TopologyPath) : null;
    }

    // The staged copy does not record whether an existing token was generated or specified.
    internal static string StagedText(EtcdTopology topology)
        => TopologyFile.Write(topology with { InitialClusterTokenGenerated = IsTokenPending(topology) });

    // Whether the topology's initial-cluster-token is still to be generated.
    internal static bool IsTokenPending(EtcdTopology topology)
        => topology is { InitialClusterToken: null, InitialClusterTokenGenerated: true };

    private static string DescribeToken(EtcdTopology topology)
    {
        if (IsTokenPending(topology))
        {
            return "a new token";
        }

        return topology.InitialClusterToken ?? TopologyFile.NoToken;
    }

    /// <summary>
    /// Checks whether two files that the operator uses together describe the same cluster. Without a recorded identity, the operator's
    /// choice of the files stands, unless they share no member address.
    /// </summary>
    public static bool IsSameCluster(EtcdTopology copy, EtcdTopology topology)
    {
        // A refresh with -SourceCluster changes the UID and keeps the ID. One of the files may have missed that change.
        if (copy.ClusterId is not null && copy.ClusterId == topology.ClusterId)
        {
            return true;
        }

        Ownership owner = ClusterIdentity.Of(topology).Owns(ClusterIdentity.Of(copy));
        if (owner == Ownership.Foreign)
        {
            return false;
        }

        bool hasSameUid = owner == Ownership.Ours && copy.ClusterUid is not null && topology.ClusterUid is not null;
        return hasSameUid || SharesAddress(copy, topology);
    }
}
