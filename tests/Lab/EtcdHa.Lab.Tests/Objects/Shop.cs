using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Objects;

/// <summary>An application in a namespace of a real control plane. Its Pods stay pending, unless a test needs the database.</summary>
internal sealed class Shop(LabHost host, string name)
{
    /// <summary>The types of the objects that must come back.</summary>
    private const string Types = "deployments,replicasets,statefulsets,pvc,services,secrets,serviceaccounts,rolebindings,widgets";

    private const string Definition = """
        apiVersion: apiextensions.k8s.io/v1
        kind: CustomResourceDefinition
        metadata: { name: widgets.example.com }
        spec:
          group: example.com
          scope: Namespaced
          names: { plural: widgets, kind: Widget }
          versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
        """;

    public string Name => name;

    public string Kubectl(string arguments) => host.Kubectl($"--namespace {name} {arguments}");

    public void Apply(string yaml) => Kubectl($"apply -f - <<'END'\n{yaml}\nEND");

    /// <summary>Creates the application, and waits until its claim is bound.</summary>
    /// <param name="policy">The reclaim policy of the volume.</param>
    /// <param name="volume">The end of the volume's name. A second installation needs another volume.</param>
    public Shop Create(string policy = "Retain", string volume = "data")
    {
        Apply(Definition);
        Kubectl("wait --for condition=Established crd/widgets.example.com");
        Kubectl($"create namespace {name}");
        Await("get serviceaccount default");
        Kubectl("""patch serviceaccount default --patch '{"imagePullSecrets":[{"name":"registry"}]}'""");
        Apply($$"""
            apiVersion: v1
            kind: List
            items:
            - { apiVersion: example.com/v1, kind: Widget, metadata: { name: blue } }
            - { apiVersion: v1, kind: Secret, metadata: { name: db }, stringData: { password: hunter2 } }
            - apiVersion: rbac.authorization.k8s.io/v1
              kind: RoleBinding
              metadata: { name: ada }
              roleRef: { apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: view }
              subjects: [{ apiGroup: rbac.authorization.k8s.io, kind: User, name: ada }]
            - apiVersion: v1
              kind: Service
              metadata: { name: web }
              spec: { type: NodePort, selector: { app: web }, ports: [{ port: 80 }] }
            - { apiVersion: v1, kind: Service, metadata: { name: db }, spec: { clusterIP: None, selector: { app: db } } }
            - apiVersion: v1
              kind: PersistentVolume
              metadata: { name: {{name}}-{{volume}} }
              spec:
                storageClassName: {{name}}
                persistentVolumeReclaimPolicy: {{policy}}
                accessModes: [ReadWriteOnce]
                capacity: { storage: 1Mi }
                hostPath: { path: /tmp/{{name}}-{{volume}}, type: DirectoryOrCreate }
            - apiVersion: apps/v1
              kind: Deployment
              metadata: { name: web }
              spec:
                selector: { matchLabels: { app: web } }
                template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: web, image: none }] } }
            - apiVersion: apps/v1
              kind: StatefulSet
              metadata: { name: db }
              spec:
                serviceName: db
                selector: { matchLabels: { app: db } }
                template:
                  metadata: { labels: { app: db } }
                  spec:
                    hostNetwork: true
                    tolerations: [{ operator: Exists }]
                    nodeSelector: { example.com/database: "yes" }
                    terminationGracePeriodSeconds: 1
                    containers: [{ name: db, image: "registry.k8s.io/pause:3.10", volumeMounts: [{ name: data, mountPath: /database }] }]
                volumeClaimTemplates:
                - metadata: { name: data }
                  spec: { storageClassName: {{name}}, accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
            """);
        AwaitControllers();
        return this;
    }

    /// <summary>Lets the database's Pod run, and runs a command in the folder in which that Pod sees its volume.</summary>
    public string InDatabase(string command)
    {
        Kubectl($"label node {host.Name} example.com/database=yes --overwrite");
        Await("wait --for condition=Ready pod/db-0");
        return host.Root($"cd /proc/[0-9]*/root/database && {command}");
    }

    /// <summary>Deletes the namespace, and waits until it is gone.</summary>
    public void Delete()
    {
        Kubectl($"delete namespace {name} --wait=false");
        Await($"get namespace {name} --ignore-not-found > /tmp/left && [ ! -s /tmp/left ]");
    }

    /// <summary>Deletes the Deployment, and waits until the garbage collector has deleted its dependents.</summary>
    public void DeleteDeployment()
    {
        Kubectl("delete deployment web");
        Await("get replicasets,pods --output name | grep -c /web- | grep -qx 0");
    }

    /// <summary>Makes the garbage collector examine the ReplicaSet. It deletes one whose Deployment it remembers as deleted.</summary>
    public void RequireDeploymentSurvivesRelabeling()
    {
        AwaitControllers();
        string uids = Uids();
        Kubectl("label pods --selector app=web app-");
        Await("get pods --selector app=web --output name | grep -q .");
        AwaitCollector();
        Assert.Equal(uids, Uids());
    }

    /// <summary>Waits until the garbage collector has done its pending work, and watches a type.</summary>
    public void AwaitCollector(string apiVersion = "v1", string kind = "ConfigMap")
    {
        Apply($$"""
            apiVersion: {{apiVersion}}
            kind: {{kind}}
            metadata: { name: orphan, ownerReferences: [{ apiVersion: v1, kind: ConfigMap, name: none, uid: {{Guid.NewGuid()}} }] }
            """);
        Await($"get {kind} --output name | grep -c /orphan | grep -qx 0");
    }

    /// <summary>Returns the kind, name and UID of the namespace and of each object in it.</summary>
    public string Uids()
    {
        const string Columns = "--no-headers --output custom-columns=K:.kind,N:.metadata.name,U:.metadata.uid";
        return $"{Kubectl($"get namespace {name} {Columns}")}\n{Kubectl($"get {Types} {Columns}")}";
    }

    /// <summary>Waits until the workloads have their Pods, the Service has its endpoints, and the claim is bound.</summary>
    public void AwaitControllers()
    {
        Await("get pods --output name | grep -c -e pod/web- -e pod/db-0 | grep -qx 2");
        Await("get endpointslices --output name | grep -q /web-");
        Await("get pvc data-db-0 --output jsonpath={.status.phase} | grep -qx Bound");
    }

    /// <summary>Repeats kubectl, with the rest of a shell pipeline, until it succeeds.</summary>
    public void Await(string arguments) => host.Root(
        $"until kubectl --kubeconfig /etc/kubernetes/admin.conf --namespace {name} {arguments}; do sleep 1; done", timeoutSec: 180);

    /// <summary>Fails unless the API server lists every type. After an unreadable value, its cache needs some seconds.</summary>
    public void RequireListable()
        => Await($"get --all-namespaces --output name {string.Join(',', Kubectl("api-resources --verbs list --output name").Split('\n'))}");
}
