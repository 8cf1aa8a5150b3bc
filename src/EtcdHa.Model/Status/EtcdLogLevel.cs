namespace EtcdHa;

/// <summary>The severity of a log entry, from the lowest to the highest.</summary>
public enum EtcdLogLevel
{
    /// <summary>A detail that is logged only on request.</summary>
    Debug,

    /// <summary>A normal event, or a line that has no level, such as a stack trace.</summary>
    Info,

    /// <summary>A possible problem.</summary>
    Warning,

    /// <summary>A failure.</summary>
    Error,

    /// <summary>A failure after which the program exits.</summary>
    Fatal,
}
