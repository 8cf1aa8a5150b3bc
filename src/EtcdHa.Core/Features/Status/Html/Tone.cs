namespace EtcdHa.Core.Features.Status.Html;

/// <summary>The color and symbol of a state.</summary>
internal enum Tone
{
    Plain,
    Good,
    Doubtful,
    Bad,
}
