using EtcdHa.Async;
using EtcdHa.Completion;
using EtcdHa.Core.Configuration.Text;
using EtcdHa.Core.Configuration.Topology;
using EtcdHa.Core.Host.Locks;
using EtcdHa.Core.Staging;
using EtcdHa.Errors;
using EtcdHa.Paths;

namespace EtcdHa.Commands;

/// <summary>
/// The root of this folder's base classes, which connect cmdlets to the core. It resolves each piped topology, selects the members and asks
/// for confirmation. The work starts only after the last pipeline object has arrived.
/// </summary>
/// <remarks>
/// <para>A cmdlet that works only on the workstation derives from this class. <see cref="ClusterCommand"/> adds SSH and several clusters,
/// and its subclasses <see cref="ProcedureCommand"/> and <see cref="GuideCommand"/> change the hosts.</para>
/// <para>If an inherited parameter would have no effect, the cmdlet hides it by overriding the property without [Parameter].</para>
/// </remarks>
public abstract class MemberCommand : AsyncCmdlet
{
    private protected const string DefaultTopologyName = "etcd.yaml";

    private readonly List<MemberWork> _work = [];
    private readonly HashSet<(EtcdTopology, string, EtcdMember?)> _seen = [];
    private readonly List<KnownTopology> _known = [];
    private readonly List<EtcdFailedMember> _failedEarlier = [];
    private readonly HashSet<(string Cluster, string Members)> _failedHostTests = [];
    private RunIdentity? _run;
    private MemberResults? _collected;
    private PipedHostWarnings? _hostWarnings;
    private bool _namesMembers;
    private bool _endsPreview;

    /// <summary>The topology, the path of a topology file, or the result of an earlier command that contains the topology.</summary>
    [Parameter(Mandatory = true, Position = 0, ValueFromPipeline = true, ValueFromPipelineByPropertyName = true)]
    [ValidateNotNull]
    [TopologyTransformation]
    public virtual EtcdTopology Topology { get; set; } = null!;

    /// <summary>Wildcards are allowed. The results of an earlier command select their own members.</summary>
    /// <remarks>In the help, this text follows the <c>parameter</c> element of the cmdlet, which says what the members are for.</remarks>
    [Parameter(ValueFromPipelineByPropertyName = true)]
    [SupportsWildcards]
    [ValidateNotNullOrEmpty]
    [PSDefaultValue(Help = "all members")]
    [ArgumentCompleter(typeof(MemberCompleter)), MemberNames]
    public virtual string[]? Member { get; set; }

    /// <summary>
    /// The staging folder on the workstation, which holds configurations, certificates and private keys. The default is the folder
    /// etcd-staging next to the topology file. If the topology has no file, the default is etcd-staging in the current location.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true), ValidateNotNullOrEmpty, PSDefaultValue(Help = "etcd-staging")]
    public string? StagingPath { get; set; }

    /// <summary>
    /// The members for which an earlier cmdlet in the pipeline failed. PowerShell takes this parameter from the piped results; do not
    /// specify it. The cmdlet names these members in a warning, and a test does not pass. With -Member, this parameter is ignored.
    /// </summary>
    [Parameter(ValueFromPipelineByPropertyName = true, DontShow = true), PSDefaultValue(Help = "none")]
    public virtual EtcdFailedMember[]? FailedMembers { get; set; }

    /// <summary>
    /// Returns the staging folder of the file or the result that the topology was taken from, or else the one that its export has
    /// kept, or else etcd-staging next to its file.
    /// </summary>
    internal static string DefaultStagingOf(EtcdTopology? topology)
    {
        if (TopologyTransformationAttribute.ResultsOf(topology)?.StagingPath is { } earlier)
        {
            return earlier;
        }

        string folder = Path.GetDirectoryName(topology?.Path) ?? "";
        if (topology is not null && StagedTopology.IsFileOf(topology))
        {
            return folder;
        }

        // The operator may have moved the kept folder next to the file.
        return Directory.Exists(topology?.KeptStagingPath) ? topology.KeptStagingPath : Path.Combine(folder, CommandText.StagingName);
    }

    /// <summary>Maps a topology file to its default staging folder, and returns any other path unchanged.</summary>
    /// <param name="path">An absolute path.</param>
    internal static string StagingFolderAt(string path)
        => File.Exists(path) && TopologyFiles.TryLoad(path) is { } topology ? DefaultStagingOf(topology) : path;

    /// <summary>The action that -WhatIf and -Confirm show for each member; null if members are not confirmed individually.</summary>
    private protected abstract string? Effect { get; }

    private protected virtual StagingUse Staging => StagingUse.IfPresent;

    /// <summary>Whether the cmdlet does its work once per topology instead of once per member.</summary>
    private protected virtual bool IsPerTopology => false;

    /// <summary>Whether an invalid topology is a non-terminating error.</summary>
    private protected virtual bool ContinuesOnError => false;

    /// <summary>Whether the cmdlet is a step of the guide, which writes a result for every member that it has not failed for.</summary>
    private protected virtual bool IsGuideStep => false;

    /// <summary>Whether the cmdlet refuses edited files in the staging folder. For a procedure, the runner does that.</summary>
    private protected virtual bool RefusesEdits => false;

    /// <summary>The members that have dropped out of the pipeline before this cmdlet.</summary>
    private protected IReadOnlyList<EtcdFailedMember> FailedEarlier { get; private set; } = [];

    /// <summary>In addition to <see cref="FailedEarlier"/>, the members that have a result although an earlier cmdlet has failed.</summary>
    private protected IEnumerable<EtcdFailedMember> AllFailedEarlier
        => _failedEarlier.DistinctBy(failed => MemberResults.KeyOf(failed.StagingPath, failed.Member));

    private protected RunIdentity ThisRun => _run ?? throw new InvalidOperationException("The cmdlet has received no input.");

    // After a failed test, the operator may still test the hosts again, and read their logs or their status.
    private bool NeedsPassedHostTest
        => this is not TestEtcdHostCommand && MyInvocation.MyCommand is not CmdletInfo { Verb: VerbsCommon.Get };

    /// <summary>Checks whether a warning about hosts only repeats a piped result of Test-EtcdHost.</summary>
    private protected bool IsRepeated(Message warning) => _hostWarnings?.IsRepeatedBy(warning) == true;

    /// <inheritdoc cref="MemberResults.AddFailure"/>
    private protected void AddFailure(string stagingPath, EtcdMember member) => _collected?.AddFailure(stagingPath, member);

    /// <summary>The target that -WhatIf and -Confirm show.</summary>
    private protected virtual string TargetOf(MemberWork work) =>
        IsPerTopology ? work.StagingPath : $"{work.Member.Name} ({new StagingFolder(work.StagingPath).MemberFolder(work.Member)})";

    /// <summary>Returns the members that the cmdlet also processes, although the topology does not list them.</summary>
    private protected virtual IEnumerable<EtcdMember> UnlistedMembers(EtcdTopology topology) => [];

    /// <summary>Validates a topology before any prompt or change.</summary>
    private protected virtual void Check(EtcdTopology topology)
    {
    }

    /// <summary>Called for each input object, to save parameter values before the next object replaces them.</summary>
    private protected virtual void Collect()
    {
    }

    private protected sealed override bool TryCollect(object? output)
    {
        if (_collected is not { } collected || output is not EtcdMemberResult result)
        {
            return base.TryCollect(output);
        }

        collected.Add(result);
        return true;
    }

    /// <inheritdoc/>
    protected override void BeginProcessing()
    {
        _namesMembers = MyInvocation.BoundParameters.ContainsKey(nameof(Member));
        bool isPreview = MyInvocation.MyCommand.Parameters.ContainsKey("WhatIf") && this.IsWhatIf();
        _endsPreview = IsGuideStep && isPreview && MyInvocation.PipelinePosition < MyInvocation.PipelineLength;

        // Results that are given as an argument select their members, as piped results do.
        if (TopologyTransformationAttribute.ResultsOf(Topology) is { } results && MyInvocation.MyCommand.Parameters.ContainsKey("Member"))
        {
            Member ??= results.Members;
            FailedMembers ??= results.FailedMembers;
        }
    }

    /// <inheritdoc/>
    protected override void ProcessRecord()
    {
        if (ContinuesOnError)
        {
            this.Attempt(Topology, Take);
        }
        else
        {
            this.Require(Topology, Take);
        }
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        base.Dispose(disposing);
        _hostWarnings?.Dispose();
    }

    private void Take()
    {
        _run ??= MyInvocation.ToRun();
        TopologyTransformationAttribute.RequireValid(Topology);
        _hostWarnings ??= new();
        if (this is not TestEtcdHostCommand)
        {
            _hostWarnings.Add(TopologyTransformationAttribute.ResultsOf(Topology)?.HostChecks ?? []);
        }

        if (NeedsPassedHostTest && FailedHostTests.Of(Topology) is { } failed)
        {
            _failedHostTests.Add(($"{Topology}", failed));
            return;
        }

        if (!_namesMembers && FailedMembers is not null)
        {
            _failedEarlier.AddRange(FailedMembers);
        }

        Collect();
        Topology ??= DefaultTopology();
        string staging = FilePaths.New(this, StagingPath ?? DefaultStagingOf(Topology));
        EtcdTopology topology = Resolve(TopologyTransformationAttribute.ResultsOf(Topology)?.Topology ?? Topology, staging);
        Check(topology);
        foreach (EtcdMember member in Select(topology).Concat(UnlistedMembers(topology)))
        {
            // The previous cmdlet in the pipeline may send several objects per member. Ask for confirmation only once per member.
            if (_seen.Add((topology, staging, IsPerTopology ? null : member)))
            {
                Confirm(new MemberWork(topology, member, staging));
            }
        }
    }

    // Only a cmdlet that changes nothing makes -Topology optional. Piped objects without a topology may belong to any cluster.
    private EtcdTopology DefaultTopology()
    {
        string path = FilePaths.New(this, DefaultTopologyName);
        bool isPiped = MyInvocation.MyCommand.Parameters[nameof(Topology)].ParameterSets.Values.Any(set => set.ValueFromPipeline);
        if (MyInvocation.ExpectingInput && isPiped)
        {
            throw new EtcdTopologyException(EtcdError.TopologyMissing, "the piped object has none");
        }

        if (!File.Exists(path))
        {
            throw new EtcdTopologyException(EtcdError.TopologyMissing, $"{path} does not exist");
        }

        return TopologyConverter.Read(path, this.Warn);
    }

    private void Confirm(MemberWork work)
    {
        string? target = null;
        try
        {
            target = Effect is null ? null : TargetOf(work);
        }
        catch (EtcdHaException e)
        {
            // This host's SSH settings are invalid. Continue with the other hosts.
            this.Report(ErrorRecords.From(e, work.Member, work.Member.Name));
            return;
        }

        if (target is null || this.ConfirmChange(target, Effect!))
        {
            _work.Add(work);
        }
    }

    private protected sealed override async Task EndProcessingAsync(IPipeline pipeline, CancellationToken cancellationToken)
    {
        foreach (Message warning in _hostWarnings?.Messages ?? [])
        {
            pipeline.WriteWarning(warning);

            // With -WarningAction Stop, the work must not begin.
            await pipeline.DrainAsync();
        }

        foreach ((string cluster, string members) in _failedHostTests)
        {
            Verdict?.MarkIncomplete();
            pipeline.WriteError(ErrorRecords.From(new EtcdClusterException(EtcdError.ClusterFailedHostTest, cluster, members), null));
        }

        if (_endsPreview && _known.Count > 0)
        {
            pipeline.WriteWarning(
                $"A preview of {ThisRun.Command} returns no results, so later commands in the pipeline show nothing. "
                + "To preview the whole installation, run:"
                + CommandText.WithStaging(_known[0].Resolved, _known[0].Staging, "Install-EtcdCluster", "-WhatIf"));
        }

        if (_work.Count == 0)
        {
            return;
        }

        FailedEarlier =
        [
            .. _failedEarlier.ExceptBy(
                _work.Select(work => MemberResults.KeyOf(work.StagingPath, work.Member)),
                failed => MemberResults.KeyOf(failed.StagingPath, failed.Member)),
        ];
        foreach (IGrouping<string, EtcdFailedMember> failed in FailedEarlier.GroupBy(member => member.Command))
        {
            Verdict?.MarkIncomplete();
            pipeline.WriteWarning($"{ThisRun.Command} skips {string.Join(", ", failed)}, where {failed.Key} failed.");
        }

        MemberResults? results = IsGuideStep ? new(ThisRun.Command, _work, FailedEarlier) : null;
        _collected = results;
        try
        {
            await ProcessAsync(_work, pipeline, cancellationToken);
        }
        finally
        {
            _collected = null;
            results?.WriteTo(pipeline);
        }
    }

    /// <summary>Runs on the thread pool. Call PowerShell only through <paramref name="pipeline"/>.</summary>
    private protected abstract Task ProcessAsync(
        IReadOnlyList<MemberWork> members, IPipeline pipeline, CancellationToken cancellationToken);

    // Inputs that describe the same cluster must share one topology object. Otherwise, their copies would count as different clusters.
    private EtcdTopology Resolve(EtcdTopology topology, string staging)
    {
        if (_known.Find(k => ReferenceEquals(k.Given, topology) && k.Staging == staging) is { } known)
        {
            return known.Resolved;
        }

        // Validate an object as strictly as a file, because PowerShell lets users modify an immutable record.
        TopologyRules.Validate(topology);
        EtcdTopology resolved = Staging == StagingUse.None
            ? TopologyResolver.ResolveFromFile(topology, staging)
            : TopologyResolver.Resolve(topology, staging);
        KnownTopology[] sharing = [.. _known.Where(k => k.Staging == staging)];
        if (sharing.FirstOrDefault(k => TopologyComparison.AreEqual(k.Resolved, resolved)) is { } equal)
        {
            resolved = equal.Resolved;
        }
        else if (Staging == StagingUse.Needed && sharing is [{ } other, ..])
        {
            throw new EtcdStagingException(EtcdError.StagingFolderShared, staging, other.Resolved, resolved);
        }
        else if (RefusesEdits)
        {
            StagedEdit.Refuse(resolved, staging);
        }

        _known.Add(new KnownTopology(topology, staging, resolved));
        return resolved;
    }

    private protected virtual IEnumerable<EtcdMember> Select(EtcdTopology topology)
    {
        if (Member is null)
        {
            return topology.Members;
        }

        var patterns = Member.Select(m => (Text: m, Pattern: Wildcards.Pattern(m))).ToArray();
        string? missing = patterns.FirstOrDefault(p => !topology.Members.Any(m => p.Pattern.IsMatch(m.Name))).Text;
        if (missing is not null)
        {
            throw new EtcdTopologyException(EtcdError.MemberNotFound, missing, string.Join(", ", topology.Members));
        }

        return topology.Members.Where(m => patterns.Any(p => p.Pattern.IsMatch(m.Name)));
    }

    private sealed record KnownTopology(EtcdTopology Given, string Staging, EtcdTopology Resolved);
}
