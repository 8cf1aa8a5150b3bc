using EtcdHa.Tests.Engine;

namespace EtcdHa.Tests.Commands.Configuration;

/// <summary>CSV files of members, as spreadsheets save them.</summary>
public sealed class MemberRowTests : CommandTest
{
    private const string New = "New-EtcdTopology -KubernetesVersion v1.33.13";

    [Theory]
    [InlineData("Name,Address\ninfra0,10.0.0.6\ninfra1,10.0.0.7\n,\n")]
    [InlineData("Name,Address,SshPort\r\n,,\r\ninfra0,10.0.0.6,\r\n\"\",\" \"\r\ninfra1,10.0.0.7,\r\n,,\r\n")]
    [InlineData("Name,Address\ninfra0 ,10.0.0.6\u00A0\n\" infra1\",\"10.0.0.7 \"\n")]
    public void Empty_rows_and_spaces_around_a_cell_are_ignored(string csv)
    {
        File.WriteAllText(Folder["hosts.csv"], csv);
        string[] scripts =
        [
            $"Import-Csv hosts.csv | {New}", $"Import-Csv hosts.csv | New-EtcdMember | {New}", $"{New} (Import-Csv hosts.csv)",
        ];
        EtcdMember[] expected = [new("infra0", "10.0.0.6"), new("infra1", "10.0.0.7")];

        Assert.All(scripts, script => Assert.Equal(expected, One<EtcdTopology>(script).Members));
    }

    [Fact]
    public void Empty_lines_in_a_list_of_members_are_ignored()
        => Assert.Equal(2, One<EtcdTopology>($"'infra0=10.0.0.6', '', 'infra1=10.0.0.7', ' ' | {New}").Members.Count);

    [Theory]
    [InlineData("infra1,", "Address", New, "NewEtcdTopology")]
    [InlineData(",10.0.0.7", "Name", New, "NewEtcdTopology")]
    [InlineData("infra1", "Address", "New-EtcdMember", "NewEtcdMember")]
    [InlineData(",10.0.0.7", "Name", "New-EtcdMember", "NewEtcdMember")]
    public void An_incomplete_row_is_refused_with_its_number(string row, string column, string command, string commandName)
    {
        string script = $"'Name,Address', 'infra0,10.0.0.6', '\"\",\"\"', '{row}' | ConvertFrom-Csv | {command}";

        Wording.Mentions(Refusal(script, "MemberRowInvalid", commandName), "row 3", $"{column} is empty");
    }

    [Theory]
    [InlineData("'Name;Address', 'infra0;10.0.0.6'", "no column Name, only 'Name;Address'")]
    [InlineData("'Name,\"Address \"', 'infra0,10.0.0.6'", "no column Address, only 'Name', 'Address '")]
    public void A_missing_column_is_refused_with_the_columns_that_were_read(string lines, string expected)
        => Wording.Mentions(Refusal($"{lines} | ConvertFrom-Csv | {New}", "MemberRowInvalid", "NewEtcdTopology"), expected);

    [Theory]
    [InlineData("2222")]
    [InlineData("2222.0")]
    [InlineData("\"2,222\"")]
    public void A_port_is_read_as_a_spreadsheet_writes_it(string port) => Assert.Equal(
        2222, One<EtcdMember>($"'Name,Address,SshPort', 'infra0,10.0.0.6,{port}' | ConvertFrom-Csv | New-EtcdMember").Ssh!.Port);

    [Theory]
    [InlineData("2.222")]
    [InlineData("22.000")]
    [InlineData("22,0")]
    public void A_port_that_PowerShell_would_misread_is_refused(string port)
    {
        string script = $"'Name,Address,SshPort', 'infra0,10.0.0.6,\"{port}\"' | ConvertFrom-Csv | {New}";

        Wording.Mentions(Refusal(script, "MemberColumnInvalid", "NewEtcdTopology"), port, "SshPort");
    }

    [Fact]
    public void Extra_columns_give_one_warning_for_all_rows()
    {
        ScriptResult result = Run($"'Name,Address,Rack', 'a,10.0.0.6,1', 'b,10.0.0.7,2', 'c,10.0.0.8,3' | ConvertFrom-Csv | {New}");

        Assert.Single(result.Warnings, warning => warning.Contains("Rack", StringComparison.Ordinal));
        Assert.Single(Session.Host.Warnings, warning => warning.Contains("Rack", StringComparison.Ordinal));
    }
}
