using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

public sealed class KeyPoolTests
{
    [Fact]
    public async Task No_key_is_given_twice_also_to_more_takers_than_it_has_and_each_outlives_the_stock()
    {
        PrivateKey[] keys;
        using (KeyPool stock = new(EtcdKeyAlgorithm.EcdsaP256, 13))
        {
            keys = await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => Task.Run(() => stock.Take(EtcdKeyAlgorithm.EcdsaP256))));
        }

        Assert.Equal(20, keys.Select(key => Convert.ToHexString(key.ExportPem())).Distinct().Count());
        KeyGeneration.DisposeAll(keys);
    }

    [Fact]
    public void A_key_is_of_the_algorithm_that_is_asked_for()
    {
        using KeyPool stock = new(EtcdKeyAlgorithm.EcdsaP256, 1);
        using PrivateKey key = stock.Take(EtcdKeyAlgorithm.EcdsaP384);

        Assert.Equal(EtcdKeyAlgorithm.EcdsaP384, key.Algorithm);
    }
}
