using System.Net;
using EtcdHa.Core.Features.Install;

namespace EtcdHa.Core.Tests.Features.Install;

public sealed class MemberAddressesTests
{
    private static readonly EtcdMember[] Members = [new("infra0=Etcd0.example.com"), new("infra1=10.0.0.7")];

    [Theory]
    [InlineData("10.0.0.6", "10.0.0.6")]
    [InlineData("fd00::6 127.0.1.1 10.0.0.6", "10.0.0.6")]
    [InlineData("fd00::6", "fd00::6")]
    public void A_name_given_as_an_address_becomes_the_DNS_name_and_the_SSH_target(string found, string address)
    {
        EtcdMember[] resolved = Resolve(found);

        Assert.Equal(
            (address, "etcd0.example.com", "Etcd0.example.com"),
            (resolved[0].Address, resolved[0].DnsName, resolved[0].Ssh?.Host));
        Assert.Same(Members[1], resolved[1]);
    }

    [Theory]
    [InlineData("")]
    [InlineData("127.0.1.1")]
    [InlineData("10.0.0.6 10.0.1.6")]
    public void Without_exactly_one_address_the_error_has_the_command_for_all_members(string found)
    {
        EtcdTopologyException error = Assert.Throws<EtcdTopologyException>(() => Resolve(found));

        Assert.Equal(EtcdError.MemberAddressUnresolved, error.Id);
        Assert.Equal(
            "$members = (New-EtcdMember infra0 (Read-Host 'IP address of etcd0.example.com') -DnsName etcd0.example.com), "
                + "(New-EtcdMember infra1 10.0.0.7)",
            error.Advice.Lines[^1].Command?.Text);
    }

    private static EtcdMember[] Resolve(string found)
        => MemberAddresses.Resolve(Members, _ => [.. found.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(IPAddress.Parse)]);
}
