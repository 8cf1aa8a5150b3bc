using EtcdHa.Core.Documents.Pki;
using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Tests.Staging;

public sealed class KeyPoolTests
{
    [Fact]
    public async Task Keys_are_unique_even_beyond_the_pool_size_and_stay_usable_after_the_pool_is_disposed()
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
    public void A_key_has_the_requested_algorithm_even_if_the_pool_has_another()
    {
        using KeyPool stock = new(EtcdKeyAlgorithm.EcdsaP256, 1);
        using PrivateKey key = stock.Take(EtcdKeyAlgorithm.EcdsaP384);

        Assert.Equal(EtcdKeyAlgorithm.EcdsaP384, key.Algorithm);
    }
}
