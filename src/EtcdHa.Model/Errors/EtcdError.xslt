<?xml version="1.0" encoding="utf-8"?>
<!-- Generates the enum EtcdError from Errors.resx, so that the compiler rejects an error id that has no text. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:output method="text" encoding="utf-8" />

  <xsl:template match="/root">// &lt;auto-generated/&gt;
namespace EtcdHa;

/// &lt;summary&gt;The id of an error. Only the names are stable; the numbers may change in any release.&lt;/summary&gt;
public enum EtcdError
{<xsl:for-each select="data[not(contains(@name, '.'))]">
    /// &lt;summary&gt;See <xsl:value-of select="@name" /> in about_EtcdHa_Errors.&lt;/summary&gt;
    <xsl:value-of select="@name" />,
</xsl:for-each>}
</xsl:template>
</xsl:stylesheet>
