using System.Text;
using EtcdHa.HelpBuilder;

if (args is not [string root, string comments])
{
    Console.Error.WriteLine("Usage: EtcdHa.HelpBuilder <repository> <folder of EtcdHa.xml and EtcdHa.Model.xml>");
    return 2;
}

IReadOnlyDictionary<string, string> files = HelpFiles.Generate(root, comments);
foreach ((string file, string text) in files)
{
    string path = Path.Combine(root, file);

    // An unchanged file keeps its timestamp.
    if (!File.Exists(path) || File.ReadAllText(path) != text)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, text, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false));
    }
}

foreach (string file in HelpFiles.Obsolete(root, files))
{
    File.Delete(Path.Combine(root, file));
}

return 0;
