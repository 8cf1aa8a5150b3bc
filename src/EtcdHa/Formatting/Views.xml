<?xml version="1.0" encoding="utf-8"?>
<!--
  The default views of the output types. The build transforms this file with Views.xslt into EtcdHa.Format.ps1xml.
  The first view of a type is its default. No view applies to Format-List, which therefore shows all properties.

  A table must fit 80 columns. PowerShell narrows or drops the last columns first, so free text belongs in the last column.

  Table   One row per object. Group: the label of the group headings. View: the name for Format-Table -View. Wrap: wraps long cells.
  List    One line per property.
  Text    A script that returns lines of text. Color: the method of Display.cs that colors a line, instead of Color.
          A script calls .NET only through ViewMethod.cs, so that it also works in constrained language mode.
  Column  The name of a property, which is also the header.
          Label: a different header. As: the method of Display.cs that formats the value. Row: a method that receives the whole object.
          Tone: colors errors and warnings. Width: a fixed width, so that rows appear as they arrive. Optional: omitted if empty.
          LocalPath: shown relative to the current location, so that the path fits its column and can be copied.
          WrapsAfter: for free text in the last column, the width of the other columns with member names of 10 characters.
          Deserialized objects (Import-Clixml, jobs, remoting) cannot be passed to these methods, so their values are shown unformatted.
-->
<Views>
  <Table Type="EtcdMember">
    <Column>Name</Column>
    <Column>Address</Column>
    <Column>DnsName</Column>
    <Column As="OrDefault">Ssh</Column>
    <Column As="Settings">ExtraArgs</Column>
  </Table>
  <List Type="EtcdTopology">
    <Column Optional="true">Name</Column>
    <Column Optional="true">Path</Column>
    <Column Row="Members">Members</Column>
    <Column>KubernetesVersion</Column>
    <Column>KubeadmApiVersion</Column>
    <Column Optional="true">Image</Column>
    <Column Row="ImageRepository">ImageRepository</Column>
    <Column Row="ImageTag">ImageTag</Column>
    <Column>DataDir</Column>
    <Column>CertificatesDir</Column>
    <Column>ClientPort</Column>
    <Column>PeerPort</Column>
    <Column>MetricsPort</Column>
    <Column As="Algorithm">EncryptionAlgorithm</Column>
    <Column As="Duration">CertificateValidityPeriod</Column>
    <Column As="Duration">CaCertificateValidityPeriod</Column>
    <Column Row="Token">InitialClusterToken</Column>
    <Column As="Ssh">Ssh</Column>
    <Column As="Settings" Optional="true">ExtraArgs</Column>
    <Column As="Settings" Optional="true">ExtraEnvs</Column>
    <Column As="Joined" Optional="true">ServerCertSans</Column>
    <Column As="Joined" Optional="true">PeerCertSans</Column>
  </List>
  <Table Type="EtcdSshTarget">
    <Column>Host</Column>
    <Column As="OrDefault" Align="Right">Port</Column>
    <Column As="OrDefault">User</Column>
    <Column As="OrDefault">HostKeyPolicy</Column>
    <Column As="OrDefault">JumpHost</Column>
    <Column As="OrDefault">IdentityFile</Column>
  </Table>
  <Table Type="EtcdSshHostKey" Wrap="true">
    <Column>HostName</Column>
    <Column Tone="true">Status</Column>
    <Column>Type</Column>
    <Column>Fingerprint</Column>
  </Table>
  <Table Type="EtcdKubeletService">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column>KubeletVersion</Column>
    <Column>ContainerRuntime</Column>
    <Column>CgroupDriver</Column>
  </Table>
  <Table Type="EtcdHostImage" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>Tool</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column>Image</Column>
  </Table>
  <Table Type="EtcdKubeadmConfig" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>ApiVersion</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdCertificateAuthority" Wrap="true">
    <Column>Subject</Column>
    <Column>Status</Column>
    <Column As="Date">NotAfter</Column>
    <Column>HasKey</Column>
    <Column As="Algorithm">KeyAlgorithm</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdCertificateSet" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>Issuer</Column>
    <Column As="Date">NotAfter</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdCertificate" Group="Folder" Wrap="true">
    <Column>Name</Column>
    <Column As="Date">NotAfter</Column>
    <Column>Status</Column>
    <Column As="Joined">SubjectAlternativeName</Column>
  </Table>
  <!-- Not grouped, because the rows are sorted by expiry date. -->
  <Table Type="EtcdCertificateStatus">
    <Column Align="Right">DaysLeft</Column>
    <Column Tone="true">State</Column>
    <Column Row="Where">Member</Column>
    <Column>Source</Column>
    <Column>Name</Column>
  </Table>
  <Table Type="EtcdCertificateRenewal">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Name</Column>
    <Column>Status</Column>
    <Column As="Date">NotAfter</Column>
  </Table>
  <Table Type="EtcdCertificateRequest" Wrap="true">
    <Column>Member</Column>
    <Column>Name</Column>
    <Column>Status</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdMemberFiles">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column Align="Right">Changed</Column>
    <Column>IncludesCaKey</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdStepResult" Wrap="true">
    <Column>Change</Column>
    <Column>Action</Column>
    <Column>Mode</Column>
    <Column Row="TargetAndReason">Target</Column>
  </Table>
  <Table Type="EtcdMemberRemoval">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column Align="Right">Changed</Column>
    <Column>WasRunning</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdDefragmentation">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column As="Bytes" Align="Right">SizeBefore</Column>
    <Column As="Bytes" Align="Right">SizeAfter</Column>
    <Column Align="Right">FreePercent</Column>
    <Column As="Bytes" Align="Right">Quota</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdMeasurement">
    <Column>Member</Column>
    <Column>Metric</Column>
    <Column>Peer</Column>
    <Column Row="Measured" Align="Right">Value</Column>
    <Column Align="Right">Limit</Column>
    <Column>Unit</Column>
    <Column Tone="true">Passed</Column>
  </Table>
  <Table Type="EtcdMemberRestart">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column Align="Right">ProcessId</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdMembershipChange">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>MemberId</Column>
    <Column Align="Right">Healthy</Column>
    <Column Align="Right">Voters</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdMemberStatus" Wrap="true">
    <Column>Name</Column>
    <Column Tone="true">State</Column>
    <Column>Role</Column>
    <Column Align="Right">Lag</Column>
    <Column>Version</Column>
    <Column WrapsAfter="46">Reason</Column>
  </Table>
  <Table Type="EtcdFinding" Wrap="true">
    <Column>Severity</Column>
    <Column>Id</Column>
    <Column WrapsAfter="35" Row="MembersAndEvidence">Evidence</Column>
  </Table>
  <Text Type="EtcdAction" Color="LineColor">
    $_ -is [EtcdHa.EtcdAction] ? [EtcdHa.Formatting.ViewMethod]::ToString('Action', ($_, $Host, $PWD)) : "$_"
  </Text>
  <List Type="EtcdClusterRestore">
    <Column>Source</Column>
    <Column>ClusterId</Column>
    <Column Optional="true">RestoredRevision</Column>
    <Column>NewestKnownRevision</Column>
    <Column>Revision</Column>
    <Column As="Took">Duration</Column>
  </List>
  <Table Type="EtcdObjectRisk" Wrap="true">
    <Column>State</Column>
    <Column Row="ObjectAndReason">Name</Column>
  </Table>
  <Table Type="EtcdDataCopy" Wrap="true">
    <Column>Member</Column>
    <Column Align="Right">Revision</Column>
    <Column Align="Right">Keys</Column>
    <Column>Integrity</Column>
    <Column>Relation</Column>
    <Column WrapsAfter="50">Path</Column>
  </Table>
  <Table Type="EtcdCaRotationResult" Wrap="true">
    <Column>Phase</Column>
    <Column>Member</Column>
    <Column>Status</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column As="Probes">Probes</Column>
  </Table>
  <Table Type="EtcdCaProbe">
    <Column>Url</Column>
    <Column>IsTargetCa</Column>
    <Column>IsAccepted</Column>
  </Table>
  <Table Type="EtcdDataComparison" Wrap="true">
    <Column>Name</Column>
    <Column Tone="true">State</Column>
    <Column Align="Right">Hash</Column>
    <Column Align="Right">Revision</Column>
    <Column WrapsAfter="44">Finding</Column>
  </Table>
  <Table Type="EtcdQuorumDecision" Wrap="true">
    <Column>Action</Column>
    <Column As="Joined">Member</Column>
    <Column Tone="true">Verdict</Column>
    <Column Align="Right">Remaining</Column>
    <Column Align="Right">Quorum</Column>
    <Column WrapsAfter="48" Row="TextAndRemedy">Text</Column>
  </Table>
  <Table Type="EtcdQuorumMember" Wrap="true">
    <Column>Name</Column>
    <Column Tone="true" Label="Health">ServingState</Column>
    <Column>IsLeader</Column>
    <Column>IsLearner</Column>
    <Column>Id</Column>
    <Column WrapsAfter="58">Reason</Column>
  </Table>
  <Text Type="EtcdClusterStatus" Color="LineColor">
    $_ -is [EtcdHa.EtcdClusterStatus] ? [EtcdHa.Formatting.ViewMethod]::ToString('Cluster', ($_, $Host, $PWD)) : "$_"
  </Text>
  <Table Type="EtcdClusterStatus" View="Table">
    <Column>Cluster</Column>
    <Column Tone="true">State</Column>
    <Column Align="Right">Healthy</Column>
    <Column Align="Right">Voters</Column>
    <Column As="Joined">Versions</Column>
    <Column As="Date" Label="CertExpiry">CertificateNotAfter</Column>
    <Column>Reason</Column>
  </Table>
  <List Type="EtcdQuorum">
    <Column Tone="true">HasQuorum</Column>
    <Column>Voters</Column>
    <Column>Healthy</Column>
    <Column>Quorum</Column>
    <Column>FaultTolerance</Column>
    <Column>Leader</Column>
    <Column As="Joined">Members</Column>
    <Column As="Joined" Optional="true">Problems</Column>
  </List>
  <Table Type="EtcdRunJournal" Wrap="true">
    <Column Tone="true">State</Column>
    <Column As="Moment">StartedAt</Column>
    <Column>Owner</Column>
    <Column WrapsAfter="56" Row="CommandAndStep">Command</Column>
  </Table>
  <Table Type="EtcdLogEntry" Wrap="true">
    <Column As="Moment" Width="20">Time</Column>
    <Column Width="12">Member</Column>
    <Column Width="7">Source</Column>
    <Column Tone="true" Width="7">Level</Column>
    <Column WrapsAfter="50">Message</Column>
  </Table>
  <Text Type="EtcdHostCheck" Color="LineColor" Compact="true">
    $_ -is [EtcdHa.EtcdHostCheck] ? [EtcdHa.Formatting.ViewMethod]::ToString('HostCheck', ($_, $Host, $PWD)) : "$_"
  </Text>
  <Table Type="EtcdHostCheck" View="Table" Wrap="true">
    <Column Tone="true">Severity</Column>
    <Column>Member</Column>
    <Column>Check</Column>
    <Column WrapsAfter="39" Row="FindingAndRemedy">Finding</Column>
  </Table>
  <Table Type="EtcdFileCheck" Group="Member" Wrap="true">
    <Column Tone="true">Passed</Column>
    <Column>Mode</Column>
    <Column As="Date">NotAfter</Column>
    <Column WrapsAfter="23" Row="FileAndFindings">Path</Column>
  </Table>
  <Table Type="EtcdStaticPod" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>Generator</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column>Image</Column>
  </Table>
  <Table Type="EtcdClientFiles">
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column Align="Right">Changed</Column>
    <Column>SourceMember</Column>
    <Column As="Date">NotAfter</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdExternalEndpoint">
    <Column>HostName</Column>
    <Column>Source</Column>
    <Column>Endpoint</Column>
    <Column>State</Column>
  </Table>
  <Table Type="EtcdExternalConfigUpdate" Wrap="true">
    <Column>HostName</Column>
    <Column>Source</Column>
    <Column>Status</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column As="Joined">Endpoints</Column>
  </Table>
  <Table Type="EtcdMemberIdentity">
    <Column>Member</Column>
    <Column>MemberId</Column>
    <Column>ClusterId</Column>
    <Column>ClientUrl</Column>
  </Table>
  <Table Type="EtcdBackup" Group="Cluster" Wrap="true">
    <Column As="Moment">Time</Column>
    <Column Tone="true">IsVerified</Column>
    <Column Tone="true">IsComplete</Column>
    <Column As="Bytes" Align="Right">Length</Column>
    <Column Row="PathAndProblem" LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdBackupSchedule" Wrap="true">
    <Column>Topology</Column>
    <Column Tone="true">State</Column>
    <Column As="Moment">LastBackup</Column>
    <Column WrapsAfter="46">Reason</Column>
  </Table>
  <Table Type="EtcdBackupScheduleHost" Wrap="true">
    <Column>Member</Column>
    <Column Tone="true">State</Column>
    <Column As="Moment">LastBackup</Column>
    <Column WrapsAfter="46">Reason</Column>
  </Table>
  <Table Type="EtcdSnapshot" Wrap="true">
    <Column Tone="true">Integrity</Column>
    <Column Tone="true">HashCheck</Column>
    <Column>Boot</Column>
    <Column Align="Right">Revision</Column>
    <Column As="Bytes" Align="Right">Length</Column>
    <Column Row="PathAndFindings" LocalPath="true">Path</Column>
  </Table>
  <Text Type="EtcdDatabaseRepair" Color="LineColor">
    $_ -is [EtcdHa.EtcdDatabaseRepair] ? [EtcdHa.Formatting.ViewMethod]::ToString('DatabaseRepair', ($_, $Host, $PWD)) : "$_"
  </Text>
  <Table Type="EtcdSalvageFinding" Wrap="true">
    <Column>State</Column>
    <Column Row="KeyAndReason">Key</Column>
  </Table>
  <Table Type="EtcdSalvagedType">
    <Column Align="Right">Keys</Column>
    <Column>ResourceType</Column>
  </Table>
  <Table Type="EtcdSnapshotUsage" Group="GroupedBy" Wrap="true">
    <Column As="Bytes" Align="Right">TotalSize</Column>
    <Column Align="Right">Keys</Column>
    <Column As="Bytes" Align="Right">Size</Column>
    <Column Align="Right">OldRevisions</Column>
    <Column As="Bytes" Align="Right">OldSize</Column>
    <Column>Name</Column>
  </Table>
  <Table Type="EtcdObjectDifference" Group="SnapshotPath" Wrap="true">
    <Column>Change</Column>
    <Column As="Bytes" Align="Right">Size</Column>
    <Column>ResourceType</Column>
    <Column>Namespace</Column>
    <Column>Name</Column>
  </Table>
  <Table Type="EtcdObjectRestore" Wrap="true">
    <Column Tone="true">State</Column>
    <Column>ResourceType</Column>
    <Column>Namespace</Column>
    <Column>Name</Column>
  </Table>
  <Text Type="EtcdHealthReport">$_.Lines</Text>
  <Table Type="EtcdEndpointHealth" Wrap="true">
    <Column>Endpoint</Column>
    <Column>Member</Column>
    <Column Tone="true">Healthy</Column>
    <Column As="Took" Align="Right">Took</Column>
    <Column WrapsAfter="52" Row="ErrorOrRole" Label="Details">Error</Column>
  </Table>
  <!-- The main columns of etcdctl endpoint status. -->
  <Table Type="EtcdEndpointHealth" View="Status">
    <Column>Member</Column>
    <Column>Version</Column>
    <Column Row="Role">Role</Column>
    <Column As="Bytes" Align="Right">DbSize</Column>
    <Column As="Bytes" Align="Right">DbSizeInUse</Column>
    <Column Align="Right">RaftTerm</Column>
    <Column Align="Right">RaftIndex</Column>
    <Column As="Joined">Alarms</Column>
  </Table>
  <Table Type="EtcdStaticPodManifest" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>Image</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdImageReference">
    <Column>Image</Column>
    <Column>EtcdVersion</Column>
    <Column>KubernetesVersion</Column>
  </Table>
  <Text Type="EtcdPlan">
    $_ -is [EtcdHa.EtcdPlan] ? [EtcdHa.Formatting.ViewMethod]::ToString('Plan', ($_, $Host)) : $_.Summary
  </Text>
  <Table Type="EtcdPlanStep" Wrap="true">
    <Column Align="Right">Number</Column>
    <Column>Component</Column>
    <Column>Member</Column>
    <Column>Change</Column>
    <Column Row="PlannedTargetAndReason">Target</Column>
  </Table>
  <Text Type="EtcdOperation">
    $format = { $args[0] | Out-String -Width ([EtcdHa.Formatting.ViewMethod]::ToString('Width', (,$Host))) }
    $_ -is [EtcdHa.EtcdOperation] ? [EtcdHa.Formatting.ViewMethod]::ToString('Operation', ($_, $format)) : "$_"
  </Text>
  <Table Type="EtcdPhase" Wrap="true">
    <Column>Id</Column>
    <Column Tone="true">Outcome</Column>
    <Column As="Took">Duration</Column>
    <Column WrapsAfter="46">Description</Column>
  </Table>
  <Table Type="EtcdDifference" Group="Member" Wrap="true">
    <Column Tone="true">Severity</Column>
    <Column>Kind</Column>
    <Column WrapsAfter="26">Difference</Column>
  </Table>
</Views>
