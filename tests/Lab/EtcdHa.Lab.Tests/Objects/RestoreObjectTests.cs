using System.Management.Automation;
using EtcdHa.Lab.Tests.Lab;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Lab.Tests.Objects;

/// <summary>One control plane node with stacked etcd and encrypted Secrets. The first test that uses it builds it.</summary>
public sealed class EncryptedControlPlane : IDisposable
{
    private RealLab? _lab;
    private OperatorFolder? _folder;

    internal OperatorFolder Folder => _folder ??= Build();

    public void Dispose()
    {
        _folder?.Dispose();
        _lab?.Dispose();
    }

    private OperatorFolder Build()
    {
        _lab ??= RealLab.Start();
        LabHost node = LabEnvironment.Hosts()[0];
        node.KubeadmInitStacked();
        node.EncryptSecrets(("key1", 1));
        var folder = OperatorFolder.Import(_lab.Folder, options: "");
        foreach (string name in (string[])["ca.crt", "peer.crt", "peer.key"])
        {
            File.WriteAllText($"{folder.Path}/{name}", node.Root($"cat /etc/kubernetes/pki/etcd/{name}"));
        }

        return folder;
    }
}

/// <summary>Each test has a namespace of its own, and ends by listing every type.</summary>
[Collection<OwnCluster>]
public sealed class RestoreObjectTests(EncryptedControlPlane cluster) : IClassFixture<EncryptedControlPlane>
{
    private readonly OperatorFolder _folder = cluster.Folder;
    private readonly LabHost _node = LabEnvironment.Hosts()[0];

    [LabFact]
    public void A_restored_Deployment_keeps_its_ReplicaSet_when_a_Pod_is_later_taken_out_of_service()
    {
        Shop shop = new Shop(_node, "relabel").Create();
        BackUp(shop);
        shop.DeleteDeployment();

        _folder.Succeed($"{Compare(shop)} | Restore-EtcdObject");

        shop.RequireDeploymentSurvivesRelabeling();
    }

    [LabFact]
    public void A_StatefulSet_of_a_restored_custom_resource_keeps_its_claim_when_it_is_later_scaled_down()
    {
        Shop shop = new Shop(_node, "scale").Create();
        string owner = shop.Kubectl("get widget blue --output jsonpath={.metadata.uid}");
        shop.Apply(OwnedByWidget("ConfigMap", owner));
        shop.AwaitCollector("example.com/v1", "Widget");
        BackUp(shop);
        shop.Kubectl("delete crd widgets.example.com");
        shop.Await("get configmaps --output name | grep -c /blue | grep -qx 0");

        ScriptResult result = _folder.Succeed(
            "Compare-EtcdSnapshot ./scale.db -ResourceType widgets, customresourcedefinitions | Restore-EtcdObject");
        shop.Apply(StatefulSet("blue", replicas: 2, owner));
        shop.Await("get pvc --output jsonpath='{..ownerReferences[*].name}' | grep -q 'blue blue'");
        shop.Await("get pod blue-1");
        const string Kept = "get statefulset/blue pvc/data-blue-0 --ignore-not-found --output jsonpath='{.items[*].metadata.uid}'";
        string uids = shop.Kubectl(Kept);
        shop.Kubectl("scale statefulset blue --replicas 1");
        shop.Await("get pods,pvc --output name | grep -c blue-1 | grep -qx 0");
        shop.AwaitCollector();

        Assert.Equal(uids, shop.Kubectl(Kept));
        Wording.Mentions(string.Concat(result.Warnings), "scale/blue");
    }

    [LabFact]
    public void Restored_Secrets_stay_readable_when_the_key_from_the_time_of_the_snapshot_is_removed()
    {
        var shop = new Shop(_node, "retired");
        shop.Kubectl("create namespace retired");
        _node.EncryptSecrets(("old", 4), ("key1", 1));
        shop.Kubectl("create secret generic db --from-literal password=hunter2");
        shop.Kubectl("create secret generic blocked --from-literal password=hunter2");
        BackUp(shop);
        shop.Kubectl("delete secrets db blocked");
        _node.EncryptSecrets(("key1", 1), ("old", 4));
        string restore = $"{Compare(shop, "-Name db")} | Restore-EtcdObject";

        Assert.Equal([EtcdObjectState.Restored], StatesOf(restore));
        Assert.DoesNotContain(":v1:old:", Etcdctl("get /registry/secrets/retired/db"), StringComparison.Ordinal);
        Assert.Equal([EtcdObjectState.AlreadyPresent], StatesOf(restore));

        shop.Apply("""
            apiVersion: admissionregistration.k8s.io/v1
            kind: ValidatingWebhookConfiguration
            metadata: { name: down }
            webhooks:
            - name: down.example.com
              clientConfig: { url: "https://127.0.0.1:1" }
              rules: [{ apiGroups: [""], apiVersions: [v1], operations: ["*"], resources: [secrets, configmaps] }]
              sideEffects: None
              admissionReviewVersions: [v1]
            """);
        ScriptResult blocked = _folder.Run($"{Compare(shop, "-Name blocked")} | Restore-EtcdObject");
        shop.Kubectl("delete validatingwebhookconfiguration down");
        string command = blocked.RequireNoErrors().Warnings[^1].Split('\n')[^1];
        _node.Root($"until {command}; do sleep 1; done");

        _node.EncryptSecrets(("key1", 1));
        Assert.Equal("aHVudGVyMg== aHVudGVyMg==", shop.Kubectl("get secrets --output jsonpath='{..password}'"));
        shop.RequireListable();
    }

    [LabFact]
    public void A_custom_resource_comes_back_while_its_conversion_webhook_is_down_and_later_gets_the_new_storage_version()
    {
        const string Webhook =
            """{ strategy: Webhook, webhook: { conversionReviewVersions: [v1], clientConfig: { url: "https://127.0.0.1:1" } } }""";
        var shop = new Shop(_node, "versions");
        string restore = $"{Compare(shop, "-Name orders")} | Restore-EtcdObject";
        shop.Kubectl("create namespace versions");
        Define("v1beta1", "{ strategy: None }");
        shop.Apply("{ apiVersion: example.com/v1beta1, kind: Queue, metadata: { name: orders } }");
        BackUp(shop);
        shop.Kubectl("delete queue orders");
        Define("v1beta1", Webhook);

        ScriptResult result = _folder.Run(restore);
        shop.Kubectl("""patch crd queues.example.com --type merge --patch '{"spec":{"conversion":{"strategy":"None","webhook":null}}}'""");
        Assert.Equal(EtcdObjectState.Restored, result.RequireNoErrors().As<EtcdObjectRestore>().Single().State);

        Define("v1", "{ strategy: None }");
        _folder.Succeed(restore);
        Assert.StartsWith(
            """{"apiVersion":"example.com/v1",""", Etcdctl("get /registry/example.com/queues/versions/orders --print-value-only"),
            StringComparison.Ordinal);

        void Define(string stored, string conversion)
        {
            shop.Apply($$"""
                apiVersion: apiextensions.k8s.io/v1
                kind: CustomResourceDefinition
                metadata: { name: queues.example.com }
                spec:
                  group: example.com
                  scope: Namespaced
                  names: { plural: queues, kind: Queue }
                  conversion: {{conversion}}
                  versions:
                  - { name: v1, served: true, storage: {{stored == "v1"}}, schema: { openAPIV3Schema: { type: object } } }
                  - { name: v1beta1, served: true, storage: {{stored != "v1"}}, schema: { openAPIV3Schema: { type: object } } }
                """);
            shop.Await("get queues.v1beta1.example.com");
        }
    }

    [LabFact]
    public void Objects_are_refused_while_their_namespace_is_being_deleted_or_is_missing()
    {
        Shop shop = new Shop(_node, "ending").Create();
        BackUp(shop);
        shop.Apply("{ apiVersion: v1, kind: ConfigMap, metadata: { name: held, finalizers: [example.com/hold] } }");
        shop.Kubectl("delete namespace ending --wait=false");
        shop.Await("get secrets --output name | wc -l | grep -qx 0");
        RequireRefusal(shop, $"{Deleted(shop)} | Restore-EtcdObject", "ObjectNamespaceMissing", "held (finalizer example.com/hold)");

        shop.Kubectl("""patch configmap held --type merge --patch '{"metadata":{"finalizers":null}}'""");
        shop.Await("get namespaces --output name | grep -c /ending | grep -qx 0");
        RequireRefusal(shop, $"{Deleted(shop, "-ResourceType secrets")} | Restore-EtcdObject", "ObjectNamespaceMissing", "ending/db");
    }

    [LabFact]
    public void A_custom_resource_is_refused_without_its_definition_and_restored_together_with_it()
    {
        Shop shop = new Shop(_node, "custom").Create();
        string uids = shop.Uids();
        BackUp(shop);
        shop.Kubectl("delete crd widgets.example.com");
        RequireRefusal(shop, $"{Deleted(shop)} | Restore-EtcdObject", "ObjectDefinitionMissing", "custom/blue");

        _folder.Succeed("Compare-EtcdSnapshot ./custom.db -Name blue, widgets.example.com | Restore-EtcdObject");

        Assert.Equal(uids, shop.Uids());
        shop.RequireListable();
    }

    [LabFact]
    public void A_ReplicaSet_is_left_out_if_its_Deployment_has_another_UID_and_that_Deployment_is_a_conflict()
    {
        Shop shop = new Shop(_node, "owner").Create();
        BackUp(shop);
        shop.Kubectl("delete deployment web --cascade=foreground");
        shop.Kubectl("create deployment web --image other");
        string uids = shop.Uids();
        Assert.Equal([EtcdObjectState.LeftOut], StatesOf($"{Deleted(shop, "-ResourceType replicasets")} | Restore-EtcdObject"));

        ScriptResult result = _folder.Run($"{Compare(shop, "-ResourceType deployments")} | Restore-EtcdObject");

        Assert.Equal(EtcdObjectState.Conflict, Assert.Single(result.As<EtcdObjectRestore>()).State);
        Assert.Equal(["ObjectConflict"], result.ErrorIds);
        Assert.Equal(uids, shop.Uids());
    }

    [LabFact]
    public void A_Service_is_refused_if_another_Service_has_its_node_port_or_its_cluster_IP()
    {
        Shop shop = new Shop(_node, "ports").Create();
        string port = shop.Kubectl("get service web --output jsonpath='{.spec.ports[0].nodePort}'");
        string address = shop.Kubectl("get service web --output jsonpath={.spec.clusterIP}");
        BackUp(shop);
        shop.Kubectl("delete service web");

        shop.Kubectl($"create service nodeport other --tcp 80 --node-port {port}");
        RequireRefusal(shop, $"{Deleted(shop)} | Restore-EtcdObject", "ObjectAddressInUse", $"ports/other has the node port {port}");

        shop.Kubectl("delete service other");
        shop.Kubectl($"create service clusterip other --tcp 80 --clusterip {address}");
        RequireRefusal(shop, $"{Deleted(shop)} | Restore-EtcdObject", "ObjectAddressInUse", $"ports/other has the cluster IP {address}");
    }

    [LabFact]
    public void A_volume_with_the_policy_Delete_comes_back_only_with_its_claim()
    {
        Shop shop = new Shop(_node, "volume").Create(policy: "Delete");
        const string Volume = "get pv volume-data --output jsonpath='{.metadata.uid} {.status.phase}'";
        string volume = shop.Kubectl(Volume);
        BackUp(shop);
        shop.Delete();
        shop.Await("get pv --output name | grep -c /volume-data | grep -qx 0");
        RequireRefusal(
            shop, $"{Deleted(shop, "-ResourceType persistentvolumes")} | Restore-EtcdObject", "VolumeClaimMissing", "volume-data");

        _folder.Succeed($"{Deleted(shop)} | Restore-EtcdObject");

        shop.AwaitControllers();
        Assert.Equal(volume, shop.Kubectl(Volume));
        shop.RequireListable();
    }

    [LabFact]
    public void A_Deployment_keeps_its_ReplicaSets_after_a_rollout_and_a_StatefulSet_keeps_all_claims_that_it_owns()
    {
        Shop shop = new Shop(_node, "family").Create();
        shop.Kubectl("""patch deployment web --patch '{"spec":{"strategy":{"type":"Recreate","rollingUpdate":null}}}'""");
        shop.Kubectl("rollout restart deployment web");
        shop.Await("get replicasets --no-headers | grep -c web- | grep -qx 2");
        shop.Apply(StatefulSet("many", replicas: 3, owner: null));
        shop.Await("get pvc --output jsonpath='{..ownerReferences[*].name}' | grep -q 'many many many'");
        string uids = shop.Uids();
        BackUp(shop);
        shop.Delete();

        _folder.Succeed($"{Deleted(shop)} | Restore-EtcdObject");

        shop.AwaitControllers();
        Assert.Equal(uids, shop.Uids());
    }

    [LabFact]
    public void Chains_of_owners_come_back_complete_with_their_claims_and_volumes()
    {
        Shop shop = new Shop(_node, "chains").Create();
        int[] chains = [0, 1, 2, 3];
        foreach (int i in chains)
        {
            shop.Apply($"{{ apiVersion: example.com/v1, kind: Widget, metadata: {{ name: w{i} }} }}");
            shop.Kubectl($"annotate widget w{i} padding=$(head -c 100000 /dev/zero | tr '\\0' x)");
            string owner = shop.Kubectl($"get widget w{i} --output jsonpath={{.metadata.uid}}");
            shop.Apply($$"""
                apiVersion: v1
                kind: PersistentVolume
                metadata: { name: chains-w{{i}} }
                spec:
                  storageClassName: w{{i}}
                  persistentVolumeReclaimPolicy: Delete
                  accessModes: [ReadWriteOnce]
                  capacity: { storage: 1Mi }
                  hostPath: { path: /tmp/chains-w{{i}} }
                """);
            shop.Apply(StatefulSet($"w{i}", replicas: 1, owner));
            shop.Await($"get pvc data-w{i}-0 --output jsonpath='{{.status.phase}} {{..ownerReferences[*].name}}' | grep -qx 'Bound w{i}'");
        }

        string uids = shop.Uids();
        BackUp(shop);
        shop.Delete();
        shop.Await("get pv --output name | grep -c /chains-w | grep -qx 0");

        _folder.Succeed($"{Compare(shop)} | Restore-EtcdObject");

        shop.AwaitControllers();
        shop.Await("get pvc --no-headers | grep -c Bound | grep -qx 5");
        Assert.Equal(uids, shop.Uids());
    }

    [LabFact]
    public void An_encrypted_Secret_that_a_custom_resource_owns_survives_the_garbage_collector()
    {
        Shop shop = new Shop(_node, "owned").Create();
        string owner = shop.Kubectl("get widget blue --output jsonpath={.metadata.uid}");
        shop.Apply(OwnedByWidget("Secret", owner));
        string uids = shop.Uids();
        BackUp(shop);
        shop.Delete();

        _folder.Succeed($"{Deleted(shop)} | Restore-EtcdObject");

        shop.AwaitControllers();
        Assert.Equal(uids, shop.Uids());
    }

    [LabFact]
    public void A_second_run_finishes_a_run_that_was_killed_before_it_had_read_an_object_back()
    {
        Shop shop = new Shop(_node, "killed").Create();
        string uids = shop.Uids();
        BackUp(shop);
        shop.Delete();
        KillAtFirst("secrets", shop);

        _folder.Succeed($"{Deleted(shop)} | Restore-EtcdObject");

        shop.AwaitControllers();
        Assert.Equal(uids, shop.Uids());
        Assert.DoesNotContain("lease", Etcdctl("get --prefix /registry/secrets/killed/ --write-out json"), StringComparison.Ordinal);
        shop.RequireListable();
    }

    [LabFact]
    public void A_Secret_is_refused_without_its_key_and_removed_again_if_the_key_has_the_same_name_but_another_secret()
    {
        var shop = new Shop(_node, "keys");
        shop.Kubectl("create namespace keys");
        _node.EncryptSecrets(("key2", 2), ("key1", 1));
        shop.Kubectl("create secret generic db --from-literal password=hunter2");
        shop.Kubectl("create secret generic second --from-literal password=hunter2");
        BackUp(shop);
        shop.Kubectl("delete secrets db second");
        string restore = $"{Deleted(shop)} | Restore-EtcdObject";

        _node.EncryptSecrets(("key1", 1));
        RequireRefusal(shop, restore, "ObjectEncryptionKeyMissing", "key2");

        _node.EncryptSecrets(("key1", 1), ("key2", 3));
        ScriptResult result = _folder.Run(restore);
        Assert.Equal(["ObjectUnreadable"], result.ErrorIds);
        Assert.Equal([EtcdObjectState.Failed, EtcdObjectState.Failed], result.As<EtcdObjectRestore>().Select(row => row.State));
        Assert.Empty(Etcdctl("get --prefix /registry/secrets/keys/ --keys-only"));
        shop.RequireListable();

        // Nobody runs the command again after this kill.
        KillAtFirst("secrets", shop);
        Assert.NotEmpty(Etcdctl("get --prefix /registry/secrets/keys/ --keys-only"));
        shop.RequireListable();
        shop.Await("get secrets --output name | wc -l | grep -qx 0");

        _node.Root(string.Join('\n', Unfinished()!.Actions[^1].Description.Split('\n')[1..]));
        Assert.Null(Unfinished());
        shop.AwaitCollector();
    }

    [LabFact]
    public void After_Ctrl_C_the_controller_manager_stays_stopped_only_for_a_missing_dependent_and_the_status_resumes_the_selection()
    {
        Shop shop = new Shop(_node, "resumed").Create();
        shop.Kubectl("create configmap unwanted");
        shop.Kubectl("create configmap other");
        string uids = shop.Uids();
        BackUp(shop);
        shop.Delete();
        string restore = $"{Compare(shop)} | Where-Object Name -notin unwanted, other | Restore-EtcdObject";

        StopAtFirst("secrets", restore);
        Assert.Null(Unfinished());
        shop.AwaitCollector();

        StopAtFirst("replicasets", restore);
        Assert.Equal(["ObjectRestoreUnfinished"], _folder.Run($"{Compare(shop, "-Name other")} | Restore-EtcdObject").ErrorIds);
        Assert.Empty(_node.Root("pgrep -x kube-controller || :"));

        _folder.Succeed(Unfinished()!.Actions[0].Command);
        shop.AwaitControllers();
        Assert.Equal(uids, shop.Uids());
        Assert.Empty(shop.Kubectl("get configmap unwanted --ignore-not-found"));
        Assert.Null(Unfinished());
    }

    [LabFact]
    public void An_unverified_restore_stays_unfinished_until_a_run_with_the_same_snapshot_covers_its_objects()
    {
        var shop = new Shop(_node, "unverified");
        shop.Kubectl("create namespace unverified");
        shop.Kubectl("create configmap first");
        shop.Kubectl("create configmap second");
        BackUp(shop);
        _folder.Succeed("$other = T | Backup-EtcdCluster ./other");
        shop.Kubectl("delete configmap first second");

        ScriptResult impatient = _folder.Run($"{Compare(shop, "-Name first")} | Restore-EtcdObject -HealthTimeout 1");
        ScriptResult unrelated = _folder.Run("$other | Compare-EtcdSnapshot -Namespace unverified -Name second | Restore-EtcdObject");
        ScriptResult covering = _folder.Succeed($"{Compare(shop, "-Name second")} | Restore-EtcdObject");

        Assert.Contains("GarbageCollectorUnverified", impatient.ErrorIds);
        Assert.Equal(["ObjectRestoreUnfinished"], unrelated.ErrorIds);
        Assert.Equal(["second", "first"], covering.As<EtcdObjectRestore>().Select(row => row.Name));
        Assert.Null(Unfinished());
    }

    [LabFact]
    public void The_comparison_separates_replaced_from_changed_objects_and_leads_from_a_late_backup_to_an_earlier_one()
    {
        Shop shop = new Shop(_node, "compared").Create();
        shop.Kubectl("create secret generic edited");
        _folder.Succeed("$early = T | Backup-EtcdCluster ./compared");
        shop.Kubectl("label secret edited a=b");
        shop.Kubectl("delete secret/db rolebinding/ada deployment/web");
        shop.Kubectl("create secret generic db");
        shop.Kubectl("delete events --all");
        _folder.Succeed("$late = T | Backup-EtcdCluster ./compared");
        const string Early = "$early | Compare-EtcdSnapshot -Namespace compared";

        ScriptResult secrets = _folder.Succeed($"{Early} -ResourceType secrets, pvc");
        ScriptResult late = _folder.Succeed("$late | Compare-EtcdSnapshot -Namespace compared -Name ada");
        ScriptResult edited = _folder.Succeed($"{Early} -Name edited | Restore-EtcdObject");

        Assert.Equal([EtcdObjectChange.Replaced, EtcdObjectChange.Changed], secrets.As<EtcdObjectDifference>().Select(row => row.Change));
        Wording.Mentions(Assert.Single(secrets.Warnings), "pvc");
        Assert.DoesNotContain(_folder.Succeed(Early).As<EtcdObjectDifference>(), row => row.ResourceType == "events");
        Assert.NotEmpty(_folder.Succeed($"{Early} -ResourceType events").Output);
        Assert.Equal("ada", _folder.Succeed(late.Warnings[^1].Split('\n')[^1]).As<EtcdObjectDifference>().Single().Name);
        Assert.NotEmpty(edited.As<EtcdObjectRestore>().Single().Reason);
        Wording.Mentions(string.Concat(edited.Warnings), "compared/edited", "compared/db", "compared/ada");
    }

    [LabFact]
    public void Nothing_is_written_from_the_snapshot_of_another_cluster_or_without_a_working_kubectl()
    {
        var shop = new Shop(_node, "checks");
        shop.Kubectl("create namespace checks");
        shop.Kubectl("create configmap settings");

        // The first backup records the UID, which a snapshot from etcdctl then has too.
        BackUp(shop);
        string uid = Etcdctl("get /etcdha/cluster-uid --print-value-only");
        Etcdctl($"put /etcdha/cluster-uid {Guid.NewGuid()}");
        Etcdctl($"snapshot save {_folder.Path}/foreign.db");
        Etcdctl($"put /etcdha/cluster-uid {uid}");
        Etcdctl($"snapshot save {_folder.Path}/own.db");
        shop.Kubectl("delete configmap settings");
        const string Restore = "-Name settings | Restore-EtcdObject";

        RequireRefusal(shop, $"Compare-EtcdSnapshot ./foreign.db {Restore}", "RestoreSourceForeign", uid);
        using (_node.Inject("printf '#!/bin/sh\nexit 1\n' | install /dev/stdin /usr/local/bin/kubectl", "rm /usr/local/bin/kubectl"))
        {
            Assert.Equal("ObjectReadUnavailable", _folder.ErrorOf($"Compare-EtcdSnapshot ./own.db {Restore}"));
        }

        Assert.Empty(_folder.Succeed($"Compare-EtcdSnapshot ./own.db {Restore} -WhatIf").Output);
        Assert.Empty(Etcdctl("get /registry/configmaps/checks/settings --keys-only"));
        Assert.Equal([EtcdObjectState.Restored], StatesOf($"Compare-EtcdSnapshot ./own.db {Restore}"));
        Assert.Equal([EtcdObjectState.AlreadyPresent], StatesOf($"Compare-EtcdSnapshot ./own.db {Restore}"));
    }

    private static string OwnedByWidget(string kind, string owner) => $$"""
        apiVersion: v1
        kind: {{kind}}
        metadata: { name: blue, ownerReferences: [{ apiVersion: example.com/v1, kind: Widget, name: blue, uid: {{owner}} }] }
        """;

    // The StatefulSet owns its claims. A Widget of the same name may own the StatefulSet.
    private static string StatefulSet(string name, int replicas, string? owner) => $$"""
        apiVersion: apps/v1
        kind: StatefulSet
        metadata:
          name: {{name}}
          ownerReferences: [{{(owner is null ? "" : $"{{ apiVersion: example.com/v1, kind: Widget, name: {name}, uid: {owner} }}")}}]
        spec:
          replicas: {{replicas}}
          podManagementPolicy: Parallel
          persistentVolumeClaimRetentionPolicy: { whenDeleted: Delete, whenScaled: Delete }
          selector: { matchLabels: { app: {{name}} } }
          template: { metadata: { labels: { app: {{name}} } }, spec: { containers: [{ name: main, image: none }] } }
          volumeClaimTemplates:
          - metadata: { name: data }
            spec: { storageClassName: {{name}}, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
        """;

    private static string Compare(Shop shop, string filter = "")
        => $"Compare-EtcdSnapshot ./{shop.Name}.db -Namespace {shop.Name} {filter}";

    private static string Deleted(Shop shop, string filter = "") => $"{Compare(shop, filter)} | Where-Object Change -eq Deleted";

    private IEnumerable<EtcdObjectState> StatesOf(string script)
        => _folder.Succeed(script).As<EtcdObjectRestore>().Select(row => row.State);

    private void BackUp(Shop shop) => _folder.Succeed($"T | Backup-EtcdCluster ./{shop.Name}.db");

    private string Etcdctl(string arguments) => LocalProgram.Run(
        LabEnvironment.EtcdctlProgram,
        [
            $"--cacert={_folder.Path}/ca.crt", $"--cert={_folder.Path}/peer.crt", $"--key={_folder.Path}/peer.key",
            $"--endpoints=https://{_node.Address}:2379", .. arguments.Split(' '),
        ],
        null, TimeSpan.FromMinutes(1)).RequireSuccess().Output.Trim();

    // A key that the refused command had written would no longer be listed as deleted.
    private void RequireRefusal(Shop shop, string script, string id, string named)
    {
        _folder.Succeed($"$before = ({Deleted(shop)}).Key");
        ScriptResult result = _folder.Run(script);

        Assert.Equal([id], result.ErrorIds);
        Assert.Contains(named, result.Errors[0].ToString(), StringComparison.Ordinal);
        Assert.Empty(_folder.Succeed($"$after = ({Deleted(shop)}).Key; $before | Where-Object {{ $_ -notin $after }}").Output);
        shop.RequireListable();
    }

    private EtcdFinding? Unfinished() => _folder.Succeed("(T | Get-EtcdCluster -Timeout 120).Findings").As<EtcdFinding>()
        .SingleOrDefault(finding => finding.Id == EtcdFindingId.ObjectRestoreUnfinished);

    private IDisposable BlockReadOf(string type) => _node.Inject(
        $"""
        install /dev/stdin /usr/local/bin/kubectl <<'END'
        #!/bin/sh
        case "$*" in *'-- {type}'*) touch /run/reading; exec sleep 5 ;; esac
        exec /usr/bin/kubectl "$@"
        END
        """,
        "rm -f /usr/local/bin/kubectl /run/reading");

    private void KillAtFirst(string type, Shop shop)
    {
        using IDisposable blocked = BlockReadOf(type);
        _folder.RunAndKill($"{Deleted(shop)} | Restore-EtcdObject", _node, "[ -e /run/reading ]");
        _folder.Succeed("T | Unlock-EtcdHost");
    }

    private void StopAtFirst(string type, string script)
    {
        using IDisposable blocked = BlockReadOf(type);
        using PowerShell shell = _folder.Session.Create(script);
        shell.BeginInvoke();
        _node.Root("until [ -e /run/reading ]; do sleep 0.1; done", timeoutSec: 240);
        shell.Stop();
    }
}
