<?xml version="1.0" encoding="utf-8"?>
<!-- Transforms Views.xml into a PowerShell format file. -->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform">
  <xsl:output indent="yes" />

  <!-- A call has the form {call}Name{with}array of arguments), so that it also works in constrained language mode. See ViewMethod.cs. -->
  <xsl:variable name="call">[EtcdHa.Formatting.ViewMethod]::ToString('</xsl:variable>
  <xsl:variable name="with">', </xsl:variable>

  <xsl:template match="/Views">
    <Configuration>
      <ViewDefinitions>
        <!-- In a script, the view of the first result stays in use, and PowerShell shows the types that it does not cover as lists. -->
        <View>
          <Name>EtcdHa</Name>
          <ViewSelectedBy>
            <xsl:for-each select="List | Text"><xsl:call-template name="type" /></xsl:for-each>
          </ViewSelectedBy>
          <CustomControl>
            <CustomEntries>
              <xsl:apply-templates select="List | Text" />
              <!-- PowerShell requires a default entry. -->
              <CustomEntry><CustomItem><NewLine /></CustomItem></CustomEntry>
            </CustomEntries>
          </CustomControl>
        </View>
        <xsl:apply-templates select="Table" />
      </ViewDefinitions>
    </Configuration>
  </xsl:template>

  <xsl:template match="Table">
    <View>
      <xsl:call-template name="head" />
      <xsl:if test="@Group">
        <GroupBy>
          <ScriptBlock><xsl:value-of select="concat('$_ -is [EtcdHa.', @Type, '] ? ', $call, 'Group', $with, '(,$_)) : $_.', @Group)" /></ScriptBlock>
          <Label><xsl:value-of select="@Group" /></Label>
        </GroupBy>
      </xsl:if>
      <TableControl>
        <xsl:if test="not(Column/@Width)"><AutoSize /></xsl:if>
        <TableHeaders>
          <xsl:for-each select="Column">
            <TableColumnHeader>
              <Label><xsl:value-of select="." /></Label>
              <xsl:if test="@Width"><Width><xsl:value-of select="@Width" /></Width></xsl:if>
              <xsl:if test="@Align"><Alignment><xsl:value-of select="@Align" /></Alignment></xsl:if>
            </TableColumnHeader>
          </xsl:for-each>
        </TableHeaders>
        <TableRowEntries>
          <TableRowEntry>
            <xsl:if test="Column/@Width"><Wrap /></xsl:if>
            <TableColumnItems>
              <xsl:for-each select="Column">
                <TableColumnItem><xsl:call-template name="value" /></TableColumnItem>
              </xsl:for-each>
            </TableColumnItems>
          </TableRowEntry>
        </TableRowEntries>
      </TableControl>
    </View>
  </xsl:template>

  <!-- A custom view that looks like a list. Format-List would use a real list view, and show only its properties. -->
  <xsl:template match="List">
    <xsl:variable name="width">
      <xsl:for-each select="Column">
        <xsl:sort select="string-length(.)" data-type="number" order="descending" />
        <xsl:if test="position() = 1"><xsl:value-of select="string-length(.)" /></xsl:if>
      </xsl:for-each>
    </xsl:variable>
    <CustomEntry>
      <EntrySelectedBy><xsl:call-template name="type" /></EntrySelectedBy>
      <CustomItem>
        <xsl:for-each select="Column">
          <xsl:variable name="label"><xsl:value-of select="." /></xsl:variable>
          <ExpressionBinding>
            <xsl:if test="@Optional">
              <ItemSelectionCondition><ScriptBlock>$_.<xsl:value-of select="." /></ScriptBlock></ItemSelectionCondition>
            </xsl:if>
            <ScriptBlock>$_</ScriptBlock>
            <CustomControl>
              <CustomEntries>
                <CustomEntry>
                  <CustomItem>
                    <Frame>
                      <FirstLineHanging><xsl:value-of select="$width + 3" /></FirstLineHanging>
                      <CustomItem>
                        <ExpressionBinding>
                          <ScriptBlock>
                            '<xsl:value-of select="$label" />'.PadRight(<xsl:value-of select="$width" />) + ' : '
                          </ScriptBlock>
                        </ExpressionBinding>
                        <ExpressionBinding><xsl:call-template name="value" /></ExpressionBinding>
                        <NewLine />
                      </CustomItem>
                    </Frame>
                  </CustomItem>
                </CustomEntry>
              </CustomEntries>
            </CustomControl>
          </ExpressionBinding>
        </xsl:for-each>
      </CustomItem>
    </CustomEntry>
  </xsl:template>

  <xsl:template match="Text">
    <xsl:variable name="color">
      <xsl:value-of select="@Color" />
      <xsl:if test="not(@Color)">Color</xsl:if>
    </xsl:variable>
    <CustomEntry>
      <EntrySelectedBy><xsl:call-template name="type" /></EntrySelectedBy>
      <CustomItem>
        <ExpressionBinding>
          <ScriptBlock><xsl:value-of select="." /></ScriptBlock>
          <EnumerateCollection />
          <CustomControl>
            <CustomEntries>
              <CustomEntry>
                <CustomItem>
                  <ExpressionBinding>
                    <ScriptBlock>$c = <xsl:value-of select="concat($call, $color, $with)" />(,$_)); if ($c) { $PSStyle.Foreground.$c + "$_" + $PSStyle.Reset } else { "$_" }</ScriptBlock>
                  </ExpressionBinding>
                  <NewLine />
                </CustomItem>
              </CustomEntry>
            </CustomEntries>
          </CustomControl>
        </ExpressionBinding>
      </CustomItem>
    </CustomEntry>
  </xsl:template>

  <!-- Like Text, but without an empty line after each object, so that several objects read as one report. -->
  <xsl:template match="Text[@Compact]">
    <CustomEntry>
      <EntrySelectedBy><xsl:call-template name="type" /></EntrySelectedBy>
      <CustomItem>
        <ExpressionBinding>
          <ScriptBlock>@(foreach ($line in $(<xsl:value-of select="." />)) { $c = <xsl:value-of select="concat($call, @Color, $with)" />(,$line)); $c ? $PSStyle.Foreground.$c + "$line" + $PSStyle.Reset : "$line" }) -join "`n"</ScriptBlock>
        </ExpressionBinding>
      </CustomItem>
    </CustomEntry>
  </xsl:template>

  <xsl:template name="head">
    <Name>
      <xsl:choose>
        <xsl:when test="@View"><xsl:value-of select="@View" /></xsl:when>
        <xsl:otherwise>EtcdHa.<xsl:value-of select="@Type" /></xsl:otherwise>
      </xsl:choose>
    </Name>
    <ViewSelectedBy><xsl:call-template name="type" /></ViewSelectedBy>
  </xsl:template>

  <xsl:template name="type">
    <TypeName>EtcdHa.<xsl:value-of select="@Type" /></TypeName>
  </xsl:template>

  <xsl:template name="value">
    <xsl:variable name="computed">
      <xsl:choose>
        <xsl:when test="@Row"><xsl:value-of select="concat($call, @Row, $with, '(,$_))')" /></xsl:when>
        <xsl:when test="@As"><xsl:value-of select="concat($call, @As, $with, '(,$_.', ., '))')" /></xsl:when>
      </xsl:choose>
    </xsl:variable>
    <xsl:variable name="text">
      <xsl:choose>
        <xsl:when test="@Row or @As"><xsl:value-of select="concat('($_ -is [EtcdHa.', ../@Type, '] ? ', $computed, ' : $_.', ., ')')" /></xsl:when>
        <xsl:otherwise>$_.<xsl:value-of select="." /></xsl:otherwise>
      </xsl:choose>
    </xsl:variable>
    <xsl:choose>
      <xsl:when test="@Tone">
        <ScriptBlock>$t = <xsl:value-of select="concat($call, 'Tone', $with, '(,$_.', ., '))')" />; if ($t) { $PSStyle.Formatting.$t + <xsl:value-of select="$text" /> + $PSStyle.Reset } else { <xsl:value-of select="$text" /> }</ScriptBlock>
      </xsl:when>
      <xsl:when test="@Prose">
        <xsl:variable name="start" select="sum(../Column/@Width) + count(../Column/@Width)" />
        <ScriptBlock><xsl:value-of select="concat($call, 'LastCell', $with, '([string]', $text, ', ', $start, ', $Host))')" /></ScriptBlock>
      </xsl:when>
      <xsl:when test="@LocalPath">
        <ScriptBlock><xsl:value-of select="concat($call, 'RelativePath', $with, '([string]', $text, ', $PWD.ProviderPath))')" /></ScriptBlock>
      </xsl:when>
      <xsl:when test="@Row or @As"><ScriptBlock><xsl:value-of select="$text" /></ScriptBlock></xsl:when>
      <xsl:otherwise><PropertyName><xsl:value-of select="." /></PropertyName></xsl:otherwise>
    </xsl:choose>
  </xsl:template>
</xsl:stylesheet>
