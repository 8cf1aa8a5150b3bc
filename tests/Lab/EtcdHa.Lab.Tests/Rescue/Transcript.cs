using System.Text;
using EtcdHa.Lab.Tests.Lab;

namespace EtcdHa.Lab.Tests.Rescue;

/// <summary>Everything that the operator has seen and done.</summary>
internal sealed class Transcript
{
    private readonly LabClock _clock = new();
    private readonly StringBuilder _text = new();

    public void Add(string text)
    {
        if (!string.IsNullOrWhiteSpace(text))
        {
            _text.AppendLine(null, $"[{_clock.Seconds,3:f0} s] {text.Trim()}");
        }
    }

    public override string ToString() => _text.ToString();
}
