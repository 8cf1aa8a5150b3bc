using System.Xml.Linq;
using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Formatting;

/// <summary>A user can select every displayed column as a property.</summary>
public sealed class ViewColumnTests
{
    private static readonly string Folder = Path.Combine(BuiltModule.Root, "src", "EtcdHa", "Formatting");

    [Fact]
    public void Every_column_names_a_property_of_its_type()
    {
        string[] unknown =
        [
            .. XDocument.Load(Path.Combine(Folder, "Views.xml")).Descendants("Column")
                .Select(column => (Type: "EtcdHa." + column.Parent!.Attribute("Type")!.Value, Name: column.Value))
                .Where(c => typeof(EtcdTopology).Assembly.GetType(c.Type, throwOnError: true)!.GetProperty(c.Name) is null)
                .Select(c => $"{c.Type}.{c.Name}"),
        ];
        Assert.Empty(unknown);
    }

    [Fact]
    public void Every_group_heading_names_a_property_of_its_type() => Assert.All(
        XDocument.Load(Path.Combine(Folder, "Views.xml")).Descendants("Table").Attributes("Group"),
        group => Assert.NotNull(
            typeof(EtcdTopology).Assembly.GetType("EtcdHa." + group.Parent!.Attribute("Type")!.Value)!.GetProperty(group.Value)));

    [Fact]
    public void No_column_is_labelled_with_another_name_than_its_property()
        => Assert.Empty(XDocument.Load(Path.Combine(Folder, "Views.xml")).Descendants("Column").Attributes("Label"));

    // Member stays singular, because it binds to -Member of the next cmdlet.
    [Fact]
    public void Every_list_property_has_a_plural_name()
    {
        string[] standardSingularNames =
        [
            "SubjectAlternativeName", "ExtendedKeyUsage", "IdentityFile", "CertificateFile", "KnownHostsFile",
            "JumpHost", "Member", "Health", "ControlPlane",
        ];
        Assert.Empty(typeof(EtcdTopology).Assembly.GetExportedTypes().SelectMany(type => type.GetProperties())
            .Where(p => p.PropertyType.IsGenericType && p.PropertyType.GetGenericTypeDefinition() == typeof(IReadOnlyList<>))
            .Where(p => !p.Name.EndsWith('s') && !standardSingularNames.Contains(p.Name))
            .Select(p => $"{p.DeclaringType!.Name}.{p.Name}"));
    }
}
