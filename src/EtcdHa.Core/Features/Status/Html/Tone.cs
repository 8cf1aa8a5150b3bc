namespace EtcdHa.Core.Features.Status.Html;

/// <summary>Selects the color and symbol with which the HTML report shows a state, such as a member's health.</summary>
internal enum Tone
{
    Plain,
    Good,
    Doubtful,
    Bad,
}
