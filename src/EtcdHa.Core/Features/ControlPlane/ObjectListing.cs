using EtcdHa.Core.Documents.Snapshots;
using EtcdHa.Core.Engine.Collect;
using EtcdHa.Core.Host.Queries;
using EtcdHa.Core.Transport.Shell;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>
/// Checks that an API server can list every resource type. One value that it cannot decode or decrypt breaks all lists of its type, and
/// the error rarely names it. Neither a value nor an error, which can quote one, leaves the host.
/// </summary>
/// <param name="keys">The keys that etcd has.</param>
internal sealed class ObjectListing(Kubectl kubectl, KeyReader keys)
{
    /// <summary>Not a stored type. Its list fails if a component is down.</summary>
    public const string ComponentStatuses = "componentstatuses";

    private const int MaxNames = 200;
    private const int MaxCustomTypes = 10;
    private const string RequestTimeout = "--request-timeout=10s";
    private const string CustomRequestTimeout = "--request-timeout=5s";
    private const string Discovery = "api-resources";
    private const string NoValue = "--output=jsonpath={.kind}";

    private const string DecodingErrors = "proto:|protobuf|unexpected EOF|json|yaml|decod|invalid character|PKCS7|padding|block size|"
        + "authentication failed|output array|stored data|illegal base64";

    // kubectl goes on after a request has timed out, so a call with many requests needs a limit of its own.
    private static readonly TimeSpan CustomBatchTimeout = TimeSpan.FromSeconds(10);

    // Custom types can also be in a group below k8s.io. A group that is missing here is only listed later.
    private static readonly string[] BuiltInGroups =
    [
        "admissionregistration.k8s.io", "apiextensions.k8s.io", "apiregistration.k8s.io", "certificates.k8s.io", "coordination.k8s.io",
        "discovery.k8s.io", "events.k8s.io", "flowcontrol.apiserver.k8s.io", "networking.k8s.io", "node.k8s.io",
        "rbac.authorization.k8s.io", "resource.k8s.io", "scheduling.k8s.io", "storage.k8s.io",
    ];

    /// <summary>
    /// Finds the types whose caches the API server cannot fill. It logs that every second, but stays ready. The result is null if the log
    /// has no such error, and empty if the errors name no type.
    /// </summary>
    public static HostQuery<string[]?> FailingTypesQuery { get; } = new(
        """
        set -- /var/log/pods/kube-system_kube-apiserver-*/kube-apiserver/*.log
        [ ! -f "$1" ] || find -L "$@" ! -path '*-????-????-????-????????????/*' -mmin -1 -exec tail -q -n 30 {} + | sed -n '
            /rpc error/d; /etcdserver/d; /context /d
            s/.*cacher (\([a-z][a-z0-9.-]*\)): unexpected ListAndWatch error: failed to list.*/failing-type|\1/p
            s/.*unexpected ListAndWatch error: failed to list.*/failing-type|/p
            s/.*failed to prepare current and previous objects.*/failing-type|/p'
        """.ReplaceLineEndings("\n"),
        answer => answer.Values("failing-type") is [_, ..] types ? [.. types.Except([""])] : null);

    /// <summary>Whether a check of all types also finds <see cref="ListedObjects.Forecast"/>, from the same lists.</summary>
    public bool Forecasts { get; init; }

    /// <summary>Checks the volumes and all types. After a timeout, returns what it has read.</summary>
    public async Task<ListedObjects> ReadAsync(CancellationToken cancellationToken)
    {
        const string Policies = """--output=jsonpath={range .items[*]}{.spec.persistentVolumeReclaimPolicy}{"\n"}{end}""";
        (Outcome outcome, string[] policies) = await RunAsync(["get", Kubectl.ExactType(ObjectKey.Volumes), Policies], cancellationToken);
        ListedObjects listed = new() { VolumesAtRisk = outcome == Outcome.Success ? policies.Count(policy => policy != "Retain") : null };

        ObjectInventory? inventory = null;
        return await FactLimits.OrAsync(ReadAllAsync(), _ => listed) with
        {
            VolumesAtRisk = listed.VolumesAtRisk,
            Forecast = inventory is null ? null : DeletionForecast.Of(inventory.ToResult()),
        };

        // The discovery also fails if an extension API server is down, but then still has the other types.
        async Task<ListedObjects> ReadAllAsync()
        {
            (Outcome discovery, string[] types) = await RunAsync([Discovery, "--verbs=list", "--output=name"], cancellationToken);
            if (Forecasts && types.Length > 0)
            {
                string[] table = (await RunAsync([Discovery, "--verbs=list", "--no-headers"], cancellationToken)).Lines;
                inventory = table.Length == 0 ? null : new(types, table, hasAllTypes: discovery == Outcome.Success);
            }

            return await ReadAsync(types, inventory, cancellationToken);
        }
    }

    /// <summary>Queries the API server about the objects that any API server cannot read, and adds its answers.</summary>
    public async Task<ListedObjects> CompareAsync(
        ListedObjects listed, IReadOnlyList<SuspectObject> suspects, CancellationToken cancellationToken)
    {
        Dictionary<ObjectKey, Outcome> outcomes = listed.Unreadable.ToDictionary(key => key, _ => Outcome.Unreadable);
        List<ObjectKey> readable = [];
        List<ObjectKey> unreadable = [];
        List<ObjectKey> despiteEncryptionKey = [];
        foreach (SuspectObject suspect in suspects)
        {
            Outcome outcome = await GetAsync(suspect.Key);
            if (outcome == Outcome.Success)
            {
                readable.Add(suspect.Key);
            }
            else if (outcome is Outcome.Unreadable or Outcome.KeyMissing)
            {
                unreadable.Add(suspect.Key);
            }

            if (outcome == Outcome.Unreadable && (suspect.IsPlain || await ReadsAnyAsync(suspect.Siblings)))
            {
                despiteEncryptionKey.Add(suspect.Key);
            }
        }

        return listed with
        {
            Unreadable = [.. listed.Unreadable.Union(unreadable)],
            Readable = readable,
            UnreadableDespiteEncryptionKey = despiteEncryptionKey,
        };

        async Task<bool> ReadsAnyAsync(IEnumerable<ObjectKey> siblings)
        {
            foreach (ObjectKey sibling in siblings)
            {
                if (await GetAsync(sibling) == Outcome.Success)
                {
                    return true;
                }
            }

            return false;
        }

        async Task<Outcome> GetAsync(ObjectKey key)
        {
            if (!outcomes.TryGetValue(key, out Outcome outcome))
            {
                string type = Kubectl.ExactType(key.ResourceType);
                string[] get = ["get", NoValue, RequestTimeout, $"--namespace={key.Namespace}", "--", type, key.Name];
                outcome = (await RunAsync(get, cancellationToken)).Outcome;
                outcomes[key] = outcome;
            }

            return outcome;
        }
    }

    public Task<ListedObjects> ReadAsync(IReadOnlyList<string> types, CancellationToken cancellationToken)
        => ReadAsync(types, inventory: null, cancellationToken);

    // Each list with a failing type waits seconds for its stale cache, so the type that is usually encrypted is checked alone. The others
    // are split because kubectl keeps all its lists in memory, and so that a timeout spares the types that hold data.
    private static int BatchOf(string type) => type switch
    {
        ObjectKey.Secrets => 1,
        _ when DeletionForecast.DataTypes.Contains(type) => 0,
        "configmaps" or "replicasets.apps" => 3,
        DeletionForecast.Pods => 4,
        ObjectKey.Events or "events.events.k8s.io" => 5,
        _ => 2,
    };

    // Its requests can hang, because a conversion webhook or an extension API server may have no Pods during a hold.
    private static bool IsCustom(string type)
    {
        string group = type.Split('.', 2).ElementAtOrDefault(1) ?? "";
        return group.Contains('.', StringComparison.Ordinal) && !BuiltInGroups.Contains(group);
    }

    private async Task<ListedObjects> ReadAsync(
        IReadOnlyList<string> types, ObjectInventory? inventory, CancellationToken cancellationToken)
    {
        if (types.Count == 0)
        {
            return new();
        }

        List<(string Type, Outcome Outcome)> failing = [];
        IEnumerable<string> builtIn = types.Except([ComponentStatuses]).Where(type => !IsCustom(type));
        foreach (IGrouping<int, string> batch in builtIn.GroupBy(BatchOf).OrderBy(batch => batch.Key))
        {
            // An API server without a cache can tell kubectl to try again later, ten times.
            string[] limit = batch.Contains(ObjectKey.Secrets) ? [RequestTimeout] : [];
            failing.AddRange(await FailingAsync<string>([.. batch], some => ListAsync(some, limit)));
        }

        // A binary search would wait for a type that hangs at each of its levels.
        foreach (string[] batch in types.Where(IsCustom).Distinct().Chunk(MaxCustomTypes))
        {
            if (batch.Length > 1 && await ListAsync(batch, [CustomRequestTimeout], CustomBatchTimeout) == Outcome.Success)
            {
                continue;
            }

            foreach (string type in batch)
            {
                Outcome outcome = await ListAsync([type], [CustomRequestTimeout]);
                if (outcome != Outcome.Success)
                {
                    failing.Add((type, outcome));
                }
            }
        }

        // One webhook often serves many types, so only the first of those that hang is searched.
        List<ObjectKey> unreadable = [];
        bool hasHung = false;
        foreach ((string type, _) in failing.Where(one => !hasHung || one.Outcome != Outcome.TimedOut))
        {
            (List<ObjectKey> found, bool hangs) = await UnreadableAsync(type, cancellationToken);
            unreadable.AddRange(found);
            hasHung |= hangs;
        }

        return new() { UnlistableTypes = [.. failing.Select(one => TerminalText.Line(one.Type))], Unreadable = [.. unreadable.Distinct()] };

        async Task<Outcome> ListAsync(string[] some, string[] options, TimeSpan? timeout = null)
        {
            string names = string.Join(',', some.Select(type => Kubectl.ExactType(inventory?.WithVersion(type) ?? type)));
            string output = inventory is null ? NoValue : ObjectInventory.Output;
            try
            {
                (Outcome outcome, string[] lines) =
                    await RunAsync(["get", output, .. options, "--all-namespaces", "--", names], cancellationToken, timeout);
                if (outcome != Outcome.Success || inventory is null || inventory.TryAdd(some, lines))
                {
                    return outcome;
                }
            }
            catch (EtcdSshException e) when (e.Id == EtcdError.SshOutputTooLarge)
            {
                // The API server has listed the types, as with malformed output.
            }

            // The search goes on until only the type with the unusable output is missing from the inventory.
            return some.Length == 1 ? Outcome.Success : Outcome.Failure;
        }
    }

    private async Task<(List<ObjectKey> Keys, bool Hangs)> UnreadableAsync(string type, CancellationToken cancellationToken)
    {
        bool isCustom = IsCustom(type);
        bool hangs = false;
        List<ObjectKey> stored = [];
        await keys(Visit, cancellationToken);

        // The key of a built-in type lacks its API group.
        string storedType = stored.Exists(key => key.ResourceType == type) ? type : type.Split('.')[0];
        List<ObjectKey> unreadable = [];
        foreach (ObjectKey[] some in stored.Where(key => key.ResourceType == storedType).GroupBy(key => key.Namespace)
            .SelectMany(same => same.Chunk(MaxNames)).TakeWhile(_ => unreadable.Count < ListedObjects.Many))
        {
            List<(ObjectKey Key, Outcome Outcome)> failing = await FailingAsync(some, GetAsync);
            unreadable.AddRange(failing.Where(one => one.Outcome == Outcome.Unreadable).Select(one => one.Key));
        }

        return (unreadable, hangs);

        async Task<Outcome> GetAsync(ObjectKey[] some)
        {
            if (hangs)
            {
                return Outcome.TimedOut;
            }

            string[] limit = isCustom ? [CustomRequestTimeout] : [];
            string[] get = ["get", NoValue, .. limit, "--ignore-not-found", $"--namespace={some[0].Namespace}", "--"];
            string[] names = [Kubectl.ExactType(type), .. some.Select(key => key.Name)];
            (Outcome outcome, _) = await RunAsync([.. get, .. names], cancellationToken, isCustom ? CustomBatchTimeout : null);
            hangs = isCustom && outcome == Outcome.TimedOut;
            return outcome;
        }

        void Visit(ReadOnlySpan<byte> key, long revision)
        {
            if (ObjectKey.Parse(key) is { } parsed && type.StartsWith(parsed.ResourceType, StringComparison.Ordinal))
            {
                stored.Add(parsed);
            }
        }
    }

    // A binary search, because kubectl takes much longer to start than to send a request.
    private static async Task<List<(T, Outcome)>> FailingAsync<T>(T[] items, Func<T[], Task<Outcome>> get)
    {
        List<(T, Outcome)> failing = [];
        Stack<T[]> open = new([items]);
        while (failing.Count < ListedObjects.Many && open.TryPop(out T[]? part))
        {
            Outcome outcome = await get(part);
            if (outcome != Outcome.Success && part is [var only])
            {
                failing.Add((only, outcome));
            }
            else if (outcome != Outcome.Success)
            {
                open.Push(part[(part.Length / 2)..]);
                open.Push(part[..(part.Length / 2)]);
            }
        }

        return failing;
    }

    // Only an error about the value itself may lead to the advice to delete it. A timeout, a webhook or a KMS plugin must not.
    // An error quotes the object's name, which can have a word such as "json".
    private async Task<(Outcome Outcome, string[] Lines)> RunAsync(
        string[] arguments, CancellationToken cancellationToken, TimeSpan? timeout = null)
    {
        string onError = $$"""
            without_names() { sed 's/(get [^)]*)//g; s/ "[^" ]*"//g; s,/registry/[^ ]*,,g'; }
            case $error in
                *'no matching prefix'* | *'no matching key'*) exit {{(int)Outcome.KeyMissing}} ;;
                *webhook* | *'rpc error'* | *'no matching'* | *'(Forbidden)'*) ;;
                *'Error from server'*)
                    printf %s "$error" | without_names | grep -qiE '{{DecodingErrors}}' && exit {{(int)Outcome.Unreadable}} ;;
            esac
            case $status:$error in 124:* | *Timeout* | *'deadline exceeded'*) exit {{(int)Outcome.TimedOut}} ;; esac
            exit {{(int)Outcome.Failure}}
            """;
        bool isDiscovery = arguments[0] == Discovery;
        RemoteOutput output = await kubectl.RunWithoutErrorTextAsync(arguments, onError, isDiscovery, timeout, cancellationToken);
        return ((Outcome)output.ExitCode, output.Text.Split('\n', StringSplitOptions.RemoveEmptyEntries));
    }

    private enum Outcome
    {
        Success,
        Failure,
        Unreadable = 65,
        KeyMissing = 66,
        TimedOut = 67,
    }
}
