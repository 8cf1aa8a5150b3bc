namespace EtcdHa;

/// <summary>An argument of an error that keeps its line breaks. Every other argument becomes one line.</summary>
/// <param name="Text">Text from a host must have passed <see cref="TerminalText"/>.</param>
internal sealed record TextBlock(string Text)
{
    public override string ToString() => Text;
}
