using EtcdHa.Core.Staging;

namespace EtcdHa.Core.Features.Status;

/// <summary>The HTML file and the JSON file that a cluster report is written to.</summary>
internal sealed class ReportFiles
{
    /// <summary>The name of the JSON Schema file, which is written next to a JSON report.</summary>
    public const string SchemaFileName = "etcd-report.schema.json";

    private const string HtmlExtension = ".html";
    private const string JsonExtension = ".json";

    private readonly string? _html;
    private readonly string? _json;

    /// <summary>
    /// Derives the paths of a cluster report's HTML and JSON files from the path that the user specified. Does not access the disk.
    /// </summary>
    /// <param name="path">The absolute path of the report. If both formats are requested, any .html or .json extension is removed from this
    /// path, and each file gets its own extension.</param>
    public ReportFiles(string path, EtcdReportFormat format)
    {
        bool isJson = path.EndsWith(JsonExtension, StringComparison.OrdinalIgnoreCase);
        string name = isJson || path.EndsWith(HtmlExtension, StringComparison.OrdinalIgnoreCase) ? Path.ChangeExtension(path, null) : path;
        (_html, _json) = format switch
        {
            EtcdReportFormat.Both => (name + HtmlExtension, name + JsonExtension),
            EtcdReportFormat.Json => (null, path),
            EtcdReportFormat.Auto when isJson => ((string?)null, path),
            _ => (path, null),
        };
    }

    /// <summary>The absolute paths of the HTML report and the JSON report, if requested. The JSON Schema file is not included.</summary>
    public IReadOnlyList<string> Paths => [.. new[] { _html, _json }.OfType<string>()];

    /// <summary>
    /// Throws if the HTML or JSON report file already exists. The existing content is not compared with the new report, because two reports
    /// always differ.
    /// </summary>
    /// <exception cref="EtcdStagingException"><c>FileAlreadyExists</c>.</exception>
    public void RequireFree()
    {
        if (Paths.FirstOrDefault(Path.Exists) is { } path)
        {
            throw new EtcdStagingException(EtcdError.FileAlreadyExists, path);
        }
    }

    /// <summary>Writes the report, replacing each file atomically.</summary>
    /// <exception cref="EtcdStagingException"><c>TopologyFileUnwritable</c>.</exception>
    public void Write(ClusterReport report, bool withSchema)
    {
        if (_html is not null)
        {
            WorkstationFile.Write(ReportHtml.Write(report), _html, replace: true);
        }

        if (_json is not null)
        {
            WorkstationFile.Write(ReportJson.Write(report), _json, replace: true);
            if (withSchema)
            {
                WorkstationFile.Write(ReportJson.Schema, Path.Combine(Path.GetDirectoryName(_json)!, SchemaFileName), replace: true);
            }
        }
    }
}
