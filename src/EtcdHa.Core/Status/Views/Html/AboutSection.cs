using static EtcdHa.Core.Status.Views.Html.Elements;

namespace EtcdHa.Core.Status.Views.Html;

/// <summary>The section of the HTML report that says what the report omits.</summary>
internal static class AboutSection
{
    public static Markup Write() => Section(
        "about",
        "About this report",
        Note("This report contains no secrets. Private keys and other files appear only as SHA-256 hashes. Environment variables appear "
            + "without their values. Passwords in arguments are redacted. The initial cluster token is not a secret."));
}
