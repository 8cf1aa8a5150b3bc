using EtcdHa.Core.Configuration.Yaml;

namespace EtcdHa.Completion;

/// <summary>
/// Lets a timeout or pause parameter accept a <see cref="TimeSpan"/>, a duration such as <c>90s</c> or <c>5m</c>, or a number of seconds.
/// </summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class DurationAttribute(int minimumSeconds = int.MinValue, int maximumSeconds = int.MaxValue)
    : DurationTransformationAttribute
{
    private protected override bool BareIsSeconds => true;

    /// <summary>Converts the value to a <see cref="TimeSpan"/>, and checks its range.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The argument is not a duration, or is out of range.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        object? converted = base.Transform(engineIntrinsics, inputData);
        TimeSpan minimum = TimeSpan.FromSeconds(minimumSeconds);
        TimeSpan maximum = TimeSpan.FromSeconds(maximumSeconds);
        if (converted.Unwrapped() is TimeSpan time && (time < minimum || time > maximum))
        {
            throw new ArgumentTransformationMetadataException(
                $"The duration must be between {GoDuration.Format(minimum)} and {GoDuration.Format(maximum)}.");
        }

        return converted;
    }
}
