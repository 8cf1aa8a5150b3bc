namespace EtcdHa.Core.Status.Views.Html;

/// <summary>The color and symbol of a value in the HTML report.</summary>
internal enum Tone
{
    Plain,
    Good,
    Doubtful,
    Bad,
}
