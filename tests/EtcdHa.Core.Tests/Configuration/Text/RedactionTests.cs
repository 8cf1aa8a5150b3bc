using EtcdHa.Core.Configuration.Text;

namespace EtcdHa.Core.Tests.Configuration.Text;

public sealed class RedactionTests
{
    [Theory]
    [InlineData("""put:<key:"a" value:"S3\" S3\\" > next""", """put:<key:"a" value:"(redacted)" > next""")]
    [InlineData("""request "key:\"a\" value:\"S3\\\" S3\\\\\" " took""", """request "key:\"a\" value:\"(redacted)\" " took""")]
    [InlineData("""compare:<key:"app:token:" value:"S3" >""", """compare:<key:"app:token:"(redacted)"(redacted)" >""")]
    [InlineData("""name:"root" password:"S3" simple_token:"S3" """, """name:"root" password:"(redacted)" simple_token:"(redacted)" """)]
    [InlineData("""Method:"PUT" Val:"S3 is cut""", """Method:"PUT" Val:"(redacted)""")]
    [InlineData("invalid auth token: S3abc.12", "invalid auth token: (redacted)")]
    [InlineData("deleting token aSbcdefghijklmno for user root", "deleting token (redacted) for user root")]
    [InlineData("Authorization: Bearer S3.S3 sent", "Authorization: Bearer (redacted) sent")]
    [InlineData("unrecognized environment variable ETCD_X=S3 S3", "unrecognized environment variable ETCD_X=(redacted)")]
    [InlineData("""["etcd","--discovery-password=S3 S3","--name=a"]""", """["etcd","--discovery-password=(redacted)","--name=a"]""")]
    [InlineData("""["--discovery-password","S3","--name=a"]""", """["--discovery-password","(redacted)","--name=a"]""")]
    [InlineData("etcd -discovery-user root:S3 --name a", "etcd -discovery-user (redacted) --name a")]
    [InlineData("EnvVar{Name:A,Value:S3 S3,ValueFrom:nil,}", "EnvVar{Name:A,Value:(redacted),ValueFrom:nil,}")]
    [InlineData("Get http://u:S3/@S3@proxy/x?token=S3&a=b failed", "Get http://(redacted)@proxy/x?token=(redacted)&a=b failed")]
    [InlineData("-----BEGIN EC PRIVATE KEY-----\\nS3", "-----BEGIN EC PRIVATE KEY-----(redacted)")]
    [InlineData("failed to list *v1.Secret: bad token=S3", "failed to list *v1.Secret: bad token=(redacted)")]
    public void A_secret_is_replaced_and_the_rest_of_the_line_is_kept(string line, string expected)
        => Assert.Equal(expected, Redaction.Line(line));

    [Theory]
    [InlineData("""put:<key:"/registry/secrets/a" value_size:12 >""")]
    [InlineData("""invalid pod: metadata.name: Invalid value: "a_b": must be lowercase""")]
    [InlineData("failed to fetch oauth token: unexpected status: 401")]
    [InlineData("journalctl -u kubelet --since 10:00 with --discovery-proxy=proxy:3128")]
    [InlineData("open /etc/secrets/token: permission denied")]
    [InlineData("--initial-cluster-token=prod --initial-cluster=a=https://[fd00::6]:2380 --token-file=/a")]
    [InlineData("GET https://registry.example/v2/etcd@sha256:abc for CN=etcd")]
    [InlineData("failed to list *v1.Secret: Internal error occurred: identity transformer tried to read encrypted data")]
    public void A_line_without_a_secret_is_unchanged(string line) => Assert.Same(line, Redaction.Line(line));

    [Theory]
    [InlineData("  annotations:\n    vault.example.com/token: S3")]
    [InlineData("  annotations: {\"example.com/db-password\": \"S3\"}")]
    [InlineData("Environment = site=S3")]
    [InlineData("Environment=\\\n  site=S3 \\\n  other=S3")]
    [InlineData("ExecStartPost=/usr/bin/etcdctl --user root:S3 endpoint health")]
    [InlineData("    - etcdctl --user=root:S3 get a")]
    [InlineData("ExecStartPost=/usr/bin/curl -u admin:S3 https://monitor")]
    [InlineData("    - --discovery-proxy=admin:S3@proxy:3128")]
    [InlineData("ExecStart=/usr/bin/env https_proxy=admin:S3@proxy:3128 /usr/bin/etcd")]
    [InlineData("ExecStartPre=/usr/bin/login password = S3")]
    public void A_secret_in_an_annotation_a_login_or_an_unusual_assignment_is_removed_from_a_file(string text)
        => Assert.DoesNotContain("S3", Redaction.File(text), StringComparison.Ordinal);

    [Fact]
    public void No_text_makes_the_redaction_fail()
    {
        string[] parts = ["token", "Value", "--password", "://", "@", "\"", "\\", " ", ":", "=", ",", "A_B", "?", "\n", "#", "Bearer"];
        var random = new Random(49);
        for (int i = 0; i < 5000; i++)
        {
            string text = string.Concat(random.GetItems(parts, 8));
            Assert.Null(Record.Exception(() => Redaction.Line(text) + Redaction.File(text)));
        }
    }

    [Fact]
    public void A_manifest_keeps_its_settings_and_loses_its_secrets_and_comments()
    {
        string redacted = Redaction.File("""
            # The password is S3.
            spec:
              containers:
              - command:
                - --discovery-password=S3
                  S3
                - --discovery-token
                - S3
                - --discovery-proxy=http://u:S3@proxy
                - --name=infra0 # S3
                env:
                - name: FIRST
                  value: |
                    S3

                    --S3
                - {name: SECOND, value: S3}
                - name: THIRD
                  "value":
                    'S3'
                image: etcd:3.5
            	not YAML
            """);

        Assert.DoesNotContain("S3", redacted, StringComparison.Ordinal);
        Wording.Mentions(redacted, "- --name=infra0\n", "FIRST", "SECOND", "THIRD", "image: etcd:3.5", "--discovery-token");
    }

    [Fact]
    public void A_unit_keeps_its_settings_and_loses_its_secrets_and_comments()
    {
        string redacted = Redaction.File("""
            # /etc/systemd/system/etcd.service
            [Service]
            ; S3
            Environment="lower=S3 S3" \
            "other=S3" \
            "third=S3"
            EnvironmentFile=/etc/etcd/env
            ExecStart=/usr/bin/etcd \
              --discovery-password \
              S3 \
              --name infra0
            Restart=always
            """);

        Assert.DoesNotContain("S3", redacted, StringComparison.Ordinal);
        Wording.Mentions(redacted, "system/etcd.service", "EnvironmentFile=/etc/etcd/env", "--name infra0", "Restart=always");
    }
}
