using System.Text;
using EtcdHa.Core.Configuration.Releases;
using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Core.Documents.StaticPods;

/// <summary>
/// Writes the manifest in kubeadm's YAML format: keys in alphabetical order, list items at their parent's indentation, and scalars as in
/// go-yaml.
/// </summary>
internal sealed class EtcdPodWriter
{
    private readonly StringBuilder _text = new();

    public static string Write(EtcdPodSpec spec)
    {
        var writer = new EtcdPodWriter();
        writer.Metadata(spec);
        writer.Container(spec);
        writer.PodSettings(spec);
        return writer._text.ToString();
    }

    private void Metadata(EtcdPodSpec spec)
    {
        Lines("""
            apiVersion: v1
            kind: Pod
            metadata:
            """);
        if (spec.Shape.Annotation == EtcdManifestAnnotation.CriticalPod)
        {
            Lines("""
                  annotations:
                    scheduler.alpha.kubernetes.io/critical-pod: ""
                """);
        }
        else if (spec.Shape.Annotation == EtcdManifestAnnotation.AdvertiseClientUrls)
        {
            Lines("  annotations:");
            Value("    kubeadm.kubernetes.io/etcd.advertise-client-urls: ", spec.AdvertiseClientUrl);
        }

        if (!spec.Shape.NamesProbePort)
        {
            Lines("  creationTimestamp: null");
        }

        Lines("""
              labels:
                component: etcd
                tier: control-plane
              name: etcd
              namespace: kube-system
            spec:
            """);
    }

    private void Container(EtcdPodSpec spec)
    {
        Lines("""
              containers:
              - command:
            """);
        foreach (string argument in spec.Command)
        {
            Value("    - ", argument);
        }

        Environment(spec);
        Value("    image: ", spec.Image);
        Lines("    imagePullPolicy: IfNotPresent");
        LivenessProbe(spec);
        Lines("    name: etcd");
        if (spec.Shape.NamesProbePort)
        {
            Lines($"""
                    ports:
                    - containerPort: {spec.ProbeEndpoint.Port}
                      name: probe-port
                      protocol: TCP
                """);
        }

        if (spec.Shape.ReadinessPath is string readinessPath)
        {
            Probe(spec, "readinessProbe", failureThreshold: 3, readinessPath, initialDelay: 0, period: 1);
        }

        Resources(spec.Shape);
        if (spec.Shape.StartupPath is string startupPath)
        {
            int failures = (int)Math.Ceiling(spec.HealthCheckTimeout / TimeSpan.FromSeconds(10));
            Probe(spec, "startupProbe", failures, startupPath, initialDelay: 10, period: 10);
        }

        Lines("    volumeMounts:");
        Value("    - mountPath: ", spec.DataDirectory);
        Lines("      name: etcd-data");
        Value("    - mountPath: ", spec.CertificatesDirectory + "/etcd");
        Lines("      name: etcd-certs");
    }

    private void Resources(EtcdManifestShape shape)
    {
        if (!shape.RequestsResources)
        {
            Lines("    resources: {}");
            return;
        }

        Lines("""
                resources:
                  requests:
                    cpu: 100m
            """);
        if (shape.RequestsEphemeralStorage)
        {
            Lines("        ephemeral-storage: 100Mi");
        }

        Lines("        memory: 100Mi");
    }

    private void Environment(EtcdPodSpec spec)
    {
        if (spec.Environment.Count > 0)
        {
            Lines("    env:");
        }

        foreach (EtcdEnvironmentVariable variable in spec.Environment)
        {
            Value("    - name: ", variable.Name);
            if (variable.FieldPath is string fieldPath)
            {
                Lines("""
                          valueFrom:
                            fieldRef:
                              apiVersion: v1
                    """);
                Value("          fieldPath: ", fieldPath);
            }
            else if (variable.Value.Length > 0)
            {
                // kubeadm's serializer omits an empty value.
                Value("      value: ", variable.Value);
            }
        }
    }

    // Follows kubeadm's util/staticpod.
    private void LivenessProbe(EtcdPodSpec spec)
    {
        // In seconds. A period of 0 stands for the Kubernetes default.
        int initialDelay = spec.Shape.StartupPath is null ? 15 : 10;
        int period = spec.Shape.StartupPath is null ? 0 : 10;
        if (spec.Shape.ListensForMetrics)
        {
            Probe(spec, "livenessProbe", failureThreshold: 8, spec.Shape.LivenessPath, initialDelay, period);
            return;
        }

        Lines("""
                livenessProbe:
                  exec:
                    command:
                    - /bin/sh
                    - -ec
            """);
        Value("        - ", spec.ProbeCommand);
        Lines($"""
                  failureThreshold: 8
                  initialDelaySeconds: {initialDelay}
                  timeoutSeconds: 15
            """);
    }

    private void Probe(EtcdPodSpec spec, string name, int failureThreshold, string path, int initialDelay, int period)
    {
        (string host, int port, string scheme) = spec.ProbeEndpoint;
        Lines($"    {name}:");
        Number("      failureThreshold: ", failureThreshold);
        Lines("      httpGet:");
        Value("        host: ", host);
        Lines($"""
                    path: {path}
                    port: {(spec.Shape.NamesProbePort ? "probe-port" : $"{port}")}
                    scheme: {scheme}
            """);
        Number("      initialDelaySeconds: ", initialDelay);
        Number("      periodSeconds: ", period);
        Lines("      timeoutSeconds: 15");
    }

    private void PodSettings(EtcdPodSpec spec)
    {
        Lines("  hostNetwork: true");
        if (spec.Shape.WritesPriority)
        {
            Lines("  priority: 2000001000");
        }

        Lines("  priorityClassName: " + spec.Shape.PriorityClass);
        if (spec.Shape.SetsSeccompProfile)
        {
            Lines("""
                  securityContext:
                    seccompProfile:
                      type: RuntimeDefault
                """);
        }

        Lines("  volumes:");
        HostPath(spec.CertificatesDirectory + "/etcd", "etcd-certs");
        HostPath(spec.DataDirectory, "etcd-data");
        Lines("status: {}");
    }

    private void HostPath(string path, string name)
    {
        Lines("  - hostPath:");
        Value("      path: ", path);
        Lines($"""
                  type: DirectoryOrCreate
                name: {name}
            """);
    }

    private void Lines(string lines) => _text.Append(lines).Append('\n');

    // kubeadm's serializer omits a zero.
    private void Number(string field, int number)
    {
        if (number != 0)
        {
            Lines($"{field}{number}");
        }
    }

    // A long value may wrap. Continuation lines are indented two columns more than a field's key, or aligned with a list item's value.
    private void Value(string field, string value)
    {
        string key = field.TrimStart(' ', '-');
        int indent = key.Length == 0 ? field.Length : field.Length - key.Length + 2;
        Lines(field + GoYamlScalar.Format(value, field.Length, indent));
    }
}
