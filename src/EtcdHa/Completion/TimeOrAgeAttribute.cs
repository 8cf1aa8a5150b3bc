using System.Globalization;

namespace EtcdHa.Completion;

/// <summary>Lets a parameter for a point in time also accept an age, such as <c>10m</c>.</summary>
[AttributeUsage(AttributeTargets.Property)]
public sealed class TimeOrAgeAttribute : DurationTransformationAttribute
{
    /// <summary>Converts the value to a <see cref="DateTimeOffset"/>. A time without a time zone is local.</summary>
    /// <exception cref="ArgumentTransformationMetadataException">The argument is neither a time nor a duration.</exception>
    public override object? Transform(EngineIntrinsics engineIntrinsics, object? inputData)
    {
        object? value = inputData.Unwrapped();
        if (value is null or DateTimeOffset)
        {
            return value;
        }

        if (value is DateTime date)
        {
            return new DateTimeOffset(date.ToUniversalTime());
        }

        // A text such as 10:30 is a time of today, and not a duration.
        if (value is string text && text.AsSpan().ContainsAny(":-/")
            && DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out DateTimeOffset time))
        {
            return time;
        }

        TimeSpan age = ((TimeSpan)base.Transform(engineIntrinsics, inputData).Unwrapped()!).Duration();
        DateTimeOffset now = DateTimeOffset.UtcNow;
        return age < now - DateTimeOffset.UnixEpoch ? now - age : DateTimeOffset.UnixEpoch;
    }
}
