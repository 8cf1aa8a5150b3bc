using System.Globalization;
using System.Net;
using EtcdHa.Core.Documents.Snapshots;

namespace EtcdHa.Core.Features.ControlPlane;

/// <summary>Collects the <see cref="LiveObjects"/> from the lines that kubectl prints with <see cref="Output"/>.</summary>
internal sealed class ObjectInventory
{
    // Only these fields leave the host. Other annotations can have a Secret's values. A name can have any character, so each field is
    // encoded. Each field and each list is cut, so that a few objects cannot exceed the output limit and hide their type.
    // Only built-in kinds have a spec whose shape is known.
    private const string Template = """
        {{define "f"}} {{with .}}{{print . | urlquery | printf "%.300s"}}{{end}}{{end}}
        {{define "short"}} {{with .}}{{print . | urlquery | printf "%.64s"}}{{end}}{{end}}
        {{range .items}}{{$kind := print .apiVersion "/" .kind}}
        {{if and .metadata.uid (ne $kind "v1/Event") (ne $kind "events.k8s.io/v1/Event")}}
        object{{template "f" .apiVersion}}{{template "short" .kind}}
        {{with .metadata}}
          {{template "f" .namespace}}{{template "f" .name}}{{template "short" .uid}}{{template "f" .deletionTimestamp}}{{"\n"}}
          {{$orphans := false}}{{range .finalizers}}{{if eq . "orphan"}}{{$orphans = true}}{{end}}{{end}}
          {{if $orphans}}orphan{{"\n"}}{{end}}
          {{range $i, $_ := .ownerReferences}}{{if lt $i 4}}
            owner{{template "f" .apiVersion}}{{template "short" .kind}}{{template "f" .name}}{{template "short" .uid}}{{"\n"}}
          {{else if eq $i 4}}more-owners{{"\n"}}{{end}}{{end}}
        {{end}}
        {{if eq $kind "v1/Secret"}}
          {{if eq (print .type) "kubernetes.io/service-account-token"}}{{with .metadata.annotations}}
            account{{template "f" index . "kubernetes.io/service-account.name"}}
            {{template "short" index . "kubernetes.io/service-account.uid"}}{{"\n"}}
          {{end}}{{end}}
        {{else if eq $kind "v1/Endpoints"}}
          {{$isLock := false}}
          {{range $key, $_ := .metadata.annotations}}
            {{if eq $key "control-plane.alpha.kubernetes.io/leader"}}{{$isLock = true}}{{end}}
          {{end}}
          {{if not $isLock}}service{{"\n"}}{{end}}
        {{else if eq $kind "v1/Pod"}}
          {{with .spec.nodeName}}node{{template "f" .}}{{"\n"}}{{end}}
        {{else if eq $kind "v1/PersistentVolumeClaim"}}
          {{with .spec.volumeName}}volume{{template "f" .}}{{"\n"}}{{end}}
        {{else if eq $kind "v1/PersistentVolume"}}
          {{if .spec.claimRef}}
            claim{{with .spec.claimRef}}{{template "f" .namespace}}{{template "f" .name}}{{template "short" .uid}}{{end}}
            {{template "f" .spec.persistentVolumeReclaimPolicy}}{{template "f" .status.phase}}{{"\n"}}
          {{end}}
        {{else if eq $kind "apps/v1/StatefulSet"}}
          {{with .spec}}{{if .persistentVolumeClaimRetentionPolicy}}
            retention{{with .persistentVolumeClaimRetentionPolicy}}{{template "f" .whenDeleted}}{{template "f" .whenScaled}}{{end}}
            {{template "f" .ordinals.start}}{{template "f" .replicas}}{{"\n"}}
            {{range $i, $_ := .volumeClaimTemplates}}
              {{if lt $i 16}}template{{template "f" .metadata.name}}{{"\n"}}{{else if eq $i 16}}more-templates{{"\n"}}{{end}}
            {{end}}
          {{end}}{{end}}
        {{else if eq $kind "apiregistration.k8s.io/v1/APIService"}}
          {{range .status.conditions}}{{if and (eq .type "Available") (ne .status "True")}}unavailable{{"\n"}}{{end}}{{end}}
        {{end}}
        {{end}}{{end}}
        """;

    private readonly List<LiveObject> _objects = [];
    private readonly List<ServedType> _listed = [];
    private readonly HashSet<string> _unavailable = [];
    private readonly HashSet<string> _incomplete = [];
    private readonly Dictionary<string, string> _withVersion = [];
    private readonly List<ServedType> _served = [];
    private readonly HashSet<string> _types;
    private readonly bool _hasAllTypes;

    /// <param name="types">The lines of <c>kubectl api-resources --output=name</c>.</param>
    /// <param name="table">The lines of the same command with <c>--no-headers</c> instead, which have the kinds.</param>
    /// <param name="hasAllTypes">False if the discovery has failed for an API group.</param>
    public ObjectInventory(IEnumerable<string> types, IEnumerable<string> table, bool hasAllTypes)
    {
        _types = [.. types.Select(Encode)];
        _hasAllTypes = hasAllTypes;
        foreach (string[] row in table.Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Where(row => row.Length > 2))
        {
            // The columns are the name, the short names if any, the API version, whether it is namespaced, and the kind. Before 1.20,
            // kubectl prints the group instead of the version, and nothing for the core group.
            string qualified = Encode($"{row[0]}.{row[^3].Split('/')[0]}");
            _served.Add(new(_types.Contains(qualified) ? qualified : Encode(row[0]), Encode(row[^1]), row[^2] == "true"));
            if (row[^3].Split('/') is [var group, var version])
            {
                _withVersion[qualified] = Encode($"{row[0]}.{version}.{group}");
            }
        }
    }

    /// <summary>The option of <c>kubectl get</c>. Discard the output after a failure, because it can then have whole objects.</summary>
    public static string Output { get; } = "--output=go-template=" + string.Concat(Template.Split('\n', StringSplitOptions.TrimEntries));

    /// <summary>
    /// Adds the version to a type outside the core group, if it is known. kubectl first takes the second part of a name for a version, so
    /// <c>widgets.a.example.com</c> can also mean version <c>a</c> of <c>widgets.example.com</c>.
    /// </summary>
    public string WithVersion(string type) => _withVersion.GetValueOrDefault(type, type);

    /// <summary>Adds the output of a list of all objects of some types.</summary>
    /// <returns>False if a line is malformed. These types then stay unlisted.</returns>
    public bool TryAdd(IEnumerable<string> types, IEnumerable<string> lines)
    {
        HashSet<string> names = [.. types];
        ServedType[] served = [.. _served.Where(type => names.Contains(type.Name))];
        ILookup<(string, string), ServedType> kinds = served.ToLookup(type => (type.Group, type.Kind));
        List<LiveObject> objects = [];
        foreach (string line in lines)
        {
            string[] fields = [.. line.Split(' ').Select(field => Encode(WebUtility.UrlDecode(field)))];
            if (fields is ["object", var version, var kind, var space, var name, var uid, var deletedAt]
                && kinds[(GroupOf(version), kind)].FirstOrDefault() is { } type)
            {
                objects.Add(new(type.Name, space, name, uid) { IsBeingDeleted = deletedAt.Length > 0 });
            }
            else if (objects.Count == 0 || !TryAddDetail(objects[^1], fields))
            {
                return false;
            }
        }

        _objects.AddRange(objects);
        _listed.AddRange(served);
        return true;
    }

    public LiveObjects ToResult()
    {
        IEnumerable<string> unlisted = _types.Except(_listed.Select(type => type.Name)).Except([ObjectListing.ComponentStatuses])
            .OrderByDescending(DeletionForecast.DataTypes.Contains);
        string[] undiscovered = _hasAllTypes || _unavailable.Count > 0 ? [] : ["the types of an extension API server"];
        return new(_objects, _listed, [.. unlisted, .. _unavailable, .. _incomplete, .. undiscovered]);
    }

    // Whoever creates an object chooses its name and those of its owners. Without spaces and quotes, a name cannot pass for a message.
    private static string Encode(string text) => Uri.EscapeDataString(TerminalText.Cut(text, TerminalText.MaxValue))
        .Replace("%3A", ":", StringComparison.Ordinal).Replace("%2F", "/", StringComparison.Ordinal);

    private static string GroupOf(string apiVersion) => apiVersion[..Math.Max(0, apiVersion.IndexOf('/', StringComparison.Ordinal))];

    // The template prints nothing for 0.
    private static int NumberOf(string field) => int.TryParse(field, CultureInfo.InvariantCulture, out int number) ? number : 0;

    private bool TryAddDetail(LiveObject item, string[] fields)
    {
        switch (fields)
        {
            case ["orphan"]:
                item.KeepsDependents = true;
                return true;
            case ["owner", var version, var kind, var name, var uid]:
                item.Owners.Add(new(GroupOf(version), kind, name, uid));
                return true;
            case ["more-owners"]:
                item.HasMoreOwners = true;
                return true;
            case ["service"]:
                item.DeletedWithout = new(ObjectKey.Services, item.Namespace, item.Name);
                return true;
            case ["account", var name, var uid]:
                item.DeletedWithout = new("serviceaccounts", item.Namespace, name, uid);
                return true;
            case ["node", var name]:
                item.DeletedWithout = new("nodes", "", name);
                return true;
            case ["volume", var name]:
                item.BoundTo = new(ObjectKey.Volumes, "", name);
                return true;
            case ["claim", var space, var name, var uid, var policy, var phase]:
                // A reference without a UID only reserves the volume.
                LiveReference claim = new(ObjectKey.VolumeClaims, space, name, uid);
                item.DeletedWithout = uid.Length > 0 && policy != "Retain" ? claim : null;
                item.BoundTo = phase == "Bound" ? claim : null;
                return true;
            case ["retention", var whenDeleted, var whenScaled, var start, var replicas]:
                item.Retention = new(whenDeleted == "Delete", whenScaled == "Delete", NumberOf(start), NumberOf(replicas));
                return true;
            case ["template", var name] when item.Retention is not null:
                item.Retention.Templates.Add(name);
                return true;
            case ["more-templates"] when item.Retention is not null:
                if (item.Retention.DeletesWithSet || item.Retention.DeletesWhenScaled)
                {
                    _incomplete.Add($"all claim templates of {item}");
                }

                return true;
            case ["unavailable"]:
                _unavailable.Add($"the API {item.Name}");
                return true;
            default:
                return false;
        }
    }
}
