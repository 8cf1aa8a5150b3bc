namespace EtcdHa.Completion;

/// <summary>Lets a parameter for member names accept results that have a Member property, such as those of Get-EtcdMember.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class MemberNamesAttribute : ArgumentTransformationAttribute
{
    /// <summary>Returns the names of the results' members, or any other value unchanged.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The results belong to several clusters.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        try
        {
            return EarlierResults.Of(inputData)?.Members ?? inputData;
        }
        catch (EtcdHaException e)
        {
            throw MadeByAttribute.Refusal(e);
        }
    }
}
