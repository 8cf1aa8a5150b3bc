namespace EtcdHa.Core.Features.Status.Html;

/// <summary>How a state is to be taken.</summary>
internal enum Tone
{
    Plain,
    Good,
    Doubtful,
    Bad,
}
