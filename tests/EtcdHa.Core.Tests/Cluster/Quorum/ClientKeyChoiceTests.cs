using EtcdHa.Core.Cluster.Etcd;
using EtcdHa.Core.Cluster.Quorum;
using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Tests.Cluster.Etcd;

namespace EtcdHa.Core.Tests.Cluster.Quorum;

/// <summary>A topology of three hosts, on a workstation without a client key.</summary>
public sealed class ClientKeyChoiceTests : IDisposable
{
    private readonly TestCa _own = new();
    private readonly TestCa _other = new();

    [Fact]
    public void The_key_of_a_reinstalled_host_is_not_used_although_it_answers_first()
    {
        HostClientFiles reinstalled = Host(_other);
        HostClientFiles member = Host(_own);
        ClientKeyChoice choice = Choice(staged: _own);

        Assert.False(choice.IsSettled([reinstalled]));
        Assert.True(choice.IsSettled([reinstalled, member]));
        AssertUses(choice.Choose([reinstalled, member]), member, _own);
    }

    [Fact]
    public void Most_hosts_cannot_replace_the_staged_CA()
        => Assert.Null(Choice(staged: _own).Choose([Host(_other), Host(_other), Host(_other)]));

    [Fact]
    public void Without_a_staged_CA_that_of_most_hosts_counts_whether_the_others_are_reachable_or_not()
    {
        HostClientFiles member = Host(_own);
        ClientKeyChoice choice = Choice(staged: null);

        Assert.Null(choice.Choose([member]));
        Assert.Null(choice.Choose([Host(_other), member]));
        AssertUses(choice.Choose([Host(_other), member, Host(_own)]), member, _own);
    }

    [Fact]
    public void One_host_cannot_add_a_CA_even_by_repeating_it()
    {
        HostClientFiles hostile = Host(_own, trusted: [_own, _other, _other]);

        AssertUses(Choice(staged: _own).Choose([hostile]), hostile, _own);
    }

    [Fact]
    public void During_a_rotation_the_new_CA_of_most_hosts_is_trusted_beside_the_staged_one()
    {
        HostClientFiles first = Host(_other, trusted: [_own, _other]);
        ClientKeyChoice choice = Choice(staged: _own);

        Assert.False(choice.IsSettled([first]));
        AssertUses(choice.Choose([first, Host(_other, trusted: [_own, _other])]), first, _own, _other);
    }

    [Fact]
    public void An_expired_certificate_is_used_only_if_no_host_has_a_valid_one()
    {
        HostClientFiles expired = Host(_own, notAfter: DateTimeOffset.UtcNow.AddDays(-1));
        HostClientFiles valid = Host(_own);

        AssertUses(Choice(staged: _own).Choose([expired, valid]), valid, _own);
        AssertUses(Choice(staged: _own).Choose([Host(_other), expired]), expired, _own);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_common_root_does_not_make_the_host_of_a_sibling_CA_a_member(bool isStaged)
    {
        using TestCa root = new();
        using TestCa own = new(root);
        using TestCa sibling = new(root);
        HostClientFiles member = Host(own, trusted: [own, root]);
        HostClientFiles reinstalled = Host(sibling, trusted: [sibling, root]);
        reinstalled = reinstalled with { Certificate = new($"{reinstalled.Certificate.Pem}\n{sibling.Pem}", default) };
        HostClientFiles ofRoot = Host(root);
        ClientKeyChoice choice = new(isStaged ? member.Ca : null, hostCount: 3, DateTimeOffset.UtcNow);

        Assert.Null(choice.Choose([reinstalled]));
        Assert.Null(choice.Choose([reinstalled, ofRoot]));
        Assert.False(choice.IsSettled([ofRoot]));
        AssertUses(choice.Choose([reinstalled, member, member]), member, own, root);
    }

    public void Dispose()
    {
        _own.Dispose();
        _other.Dispose();
    }

    private static ClientKeyChoice Choice(TestCa? staged)
        => new(staged is null ? null : new(staged.Pem, default), hostCount: 3, DateTimeOffset.UtcNow);

    private static HostClientFiles Host(TestCa issuer, TestCa[]? trusted = null, DateTimeOffset? notAfter = null)
    {
        string caFile = string.Join('\n', (trusted ?? [issuer]).Select(ca => ca.Pem));
        (string certificate, string key) = issuer.Issue("client", notAfter: notAfter);
        return new(new(caFile, default), new(certificate, default), new(caFile, certificate, key));
    }

    private static void AssertUses(EtcdClientCredentials? chosen, HostClientFiles host, params TestCa[] trusted)
    {
        Assert.NotNull(chosen);
        Assert.Same(host.Credentials.Key, chosen.Key);
        Assert.Equal(trusted.Select(ca => Pem.Certificates(ca.Pem)[0]), chosen.Trust.Select(ca => ca.GetEncoded()));
    }
}
