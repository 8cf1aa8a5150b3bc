namespace EtcdHa;

/// <summary>The file format of a report.</summary>
public enum EtcdReportFormat
{
    /// <summary>Selects the format from the file extension: JSON for <c>.json</c>, otherwise HTML.</summary>
    Auto,

    /// <summary>A single self-contained HTML file.</summary>
    Html,

    /// <summary>JSON with a documented, versioned schema.</summary>
    Json,

    /// <summary>Both an HTML file and a JSON file, in the same folder: <c>name.html</c> and <c>name.json</c>.</summary>
    Both,
}
