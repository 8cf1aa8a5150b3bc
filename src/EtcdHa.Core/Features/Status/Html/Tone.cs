namespace EtcdHa.Core.Features.Status.Html;

/// <summary>The style (color and symbol) of a status value, such as a member's health, in the HTML report.</summary>
internal enum Tone
{
    Plain,
    Good,
    Doubtful,
    Bad,
}
