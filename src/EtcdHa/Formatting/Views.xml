<?xml version="1.0" encoding="utf-8"?>
<!--
  The default views of the output types. The build transforms this file with Views.xslt into EtcdHa.Format.ps1xml.
  The first view of a type is its default. No view applies to Format-List, which therefore shows all properties.

  A table must fit 80 columns. PowerShell narrows or drops the last columns first, so free text belongs in the last column.
  A default table needs widths: PowerShell holds back a table whose first column has none, in a script until the script ends.

  Table   One row per object. Group: the label of the group headings. View: the name for Format-Table -View.
  List    One line per property.
  Text    A script that returns lines of text. Color: the method of Display.cs that colors a line, instead of Color.
          A script calls .NET only through ViewMethod.cs, so that it also works in constrained language mode.
  Column  The name of a property, which is also the header.
          As: the method of Display.cs that formats the value. Row: a method that receives the whole object.
          Tone: colors errors and warnings. Optional: omitted if empty.
          Width: a longer value continues on the next line. The columns without a width share the rest of the window.
          LocalPath: shown relative to the current location, so that the path fits its column and can be copied.
          Prose: free text in the last column, which is wrapped between words.
          Deserialized objects (Import-Clixml, jobs, remoting) cannot be passed to these methods, so their values are shown unformatted.
-->
<Views>
  <Table Type="EtcdMember">
    <Column Width="12">Name</Column>
    <Column Width="15">Address</Column>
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
    <Column Width="20">Host</Column>
    <Column Width="7" As="OrDefault" Align="Right">Port</Column>
    <Column Width="10" As="OrDefault">User</Column>
    <Column Width="13" As="OrDefault">HostKeyPolicy</Column>
    <Column As="OrDefault">JumpHost</Column>
    <Column As="OrDefault">IdentityFile</Column>
  </Table>
  <Table Type="EtcdSshHostKey">
    <Column Width="21">HostName</Column>
    <Column Width="7" Tone="true">Status</Column>
    <Column Width="19">Type</Column>
    <Column>Fingerprint</Column>
  </Table>
  <Table Type="EtcdKubeletService">
    <Column Width="13">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column Width="14">KubeletVersion</Column>
    <Column Width="16">ContainerRuntime</Column>
    <Column>CgroupDriver</Column>
  </Table>
  <Table Type="EtcdHostImage">
    <Column Width="16">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="7">Tool</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column>Image</Column>
  </Table>
  <Table Type="EtcdKubeadmConfig">
    <Column Width="14">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="22">ApiVersion</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdCertificateAuthority">
    <Column Width="17">Subject</Column>
    <Column Width="10">Status</Column>
    <Column Width="10" As="Date">NotAfter</Column>
    <Column Width="6">HasKey</Column>
    <Column Width="12" As="Algorithm">KeyAlgorithm</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdCertificateSet">
    <Column Width="14">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="16">Issuer</Column>
    <Column Width="10" As="Date">NotAfter</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdCertificate" Group="Folder">
    <Column Width="23">Name</Column>
    <Column Width="10" As="Date">NotAfter</Column>
    <Column Width="10">Status</Column>
    <Column As="Joined">SubjectAlternativeName</Column>
  </Table>
  <!-- Not grouped, because the rows are sorted by expiry date. -->
  <Table Type="EtcdCertificateStatus">
    <Column Width="10" As="Date">NotAfter</Column>
    <Column Width="19" Tone="true">State</Column>
    <Column Width="23">Name</Column>
    <Column Width="12">Source</Column>
    <Column Row="Where">Member</Column>
  </Table>
  <Table Type="EtcdCertificateRenewal">
    <Column Width="12">Member</Column>
    <Column Width="23">Name</Column>
    <Column Width="10">Status</Column>
    <Column Width="10" As="Date">NotAfter</Column>
    <Column>HostName</Column>
  </Table>
  <Table Type="EtcdCertificateRequest">
    <Column Width="12">Member</Column>
    <Column Width="23">Name</Column>
    <Column Width="10">Status</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdMemberFiles">
    <Column Width="14">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="7" Align="Right">Changed</Column>
    <Column Width="13">IncludesCaKey</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column>HostName</Column>
  </Table>
  <Table Type="EtcdStepResult">
    <Column Width="10">Change</Column>
    <Column Width="18">Action</Column>
    <Column Width="4">Mode</Column>
    <Column Row="TargetAndReason">Target</Column>
  </Table>
  <Table Type="EtcdMemberRemoval">
    <Column Width="16">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="7" Align="Right">Changed</Column>
    <Column Width="10">WasRunning</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column>HostName</Column>
  </Table>
  <Table Type="EtcdDefragmentation">
    <Column Width="16">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="10" As="Bytes" Align="Right">SizeBefore</Column>
    <Column Width="9" As="Bytes" Align="Right">SizeAfter</Column>
    <Column Width="11" Align="Right">FreePercent</Column>
    <Column Width="7" As="Bytes" Align="Right">Quota</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdMeasurement">
    <Column Width="12">Member</Column>
    <Column Width="16">Metric</Column>
    <Column Width="12">Peer</Column>
    <Column Width="10" Row="Measured" Align="Right">Value</Column>
    <Column Width="8" Align="Right">Limit</Column>
    <Column Width="9">Unit</Column>
    <Column Width="6" Tone="true">Passed</Column>
  </Table>
  <Table Type="EtcdMemberRestart">
    <Column Width="20">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="9" Align="Right">ProcessId</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column>HostName</Column>
  </Table>
  <Table Type="EtcdMembershipChange">
    <Column Width="20">Member</Column>
    <Column Width="8">Status</Column>
    <Column Width="16">MemberId</Column>
    <Column Width="7" Align="Right">Healthy</Column>
    <Column Width="6" Align="Right">Voters</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdMemberStatus">
    <Column Width="13">Name</Column>
    <Column Width="15" Tone="true">State</Column>
    <Column Width="8">Role</Column>
    <Column Width="7" Align="Right">Lag</Column>
    <Column Width="8">Version</Column>
    <Column Prose="true">Reason</Column>
  </Table>
  <Table Type="EtcdFinding">
    <Column Width="10">Severity</Column>
    <Column Width="26">Id</Column>
    <Column Prose="true" Row="MembersAndEvidence">Evidence</Column>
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
  <Table Type="EtcdObjectRisk">
    <Column Width="14">State</Column>
    <Column Row="ObjectAndReason">Name</Column>
  </Table>
  <Table Type="EtcdDataCopy">
    <Column Width="12">Member</Column>
    <Column Width="10" Align="Right">Revision</Column>
    <Column Width="10" Align="Right">Keys</Column>
    <Column Width="9">Integrity</Column>
    <Column Width="13">Relation</Column>
    <Column Prose="true">Path</Column>
  </Table>
  <Table Type="EtcdCaRotationResult">
    <Column Width="11">Phase</Column>
    <Column Width="13">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column As="Probes">Probes</Column>
  </Table>
  <Table Type="EtcdCaProbe">
    <Column Width="40">Url</Column>
    <Column Width="10">IsTargetCa</Column>
    <Column>IsAccepted</Column>
  </Table>
  <Table Type="EtcdDataComparison">
    <Column Width="14">Name</Column>
    <Column Width="12" Tone="true">State</Column>
    <Column Width="10" Align="Right">Hash</Column>
    <Column Width="10" Align="Right">Revision</Column>
    <Column Prose="true">Finding</Column>
  </Table>
  <Table Type="EtcdQuorumDecision">
    <Column Width="10">Action</Column>
    <Column Width="14" As="Joined">Member</Column>
    <Column Width="7" Tone="true">Verdict</Column>
    <Column Width="9" Align="Right">Remaining</Column>
    <Column Width="6" Align="Right">Quorum</Column>
    <Column Prose="true" Row="TextAndRemedy">Text</Column>
  </Table>
  <Table Type="EtcdQuorumMember">
    <Column Width="14">Name</Column>
    <Column Width="12" Tone="true">ServingState</Column>
    <Column Width="8">IsLeader</Column>
    <Column Width="9">IsLearner</Column>
    <Column Prose="true">Reason</Column>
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
    <Column As="Date">CertExpiry</Column>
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
  <Table Type="EtcdRunJournal">
    <Column Width="11" Tone="true">State</Column>
    <Column Width="20" As="Moment">StartedAt</Column>
    <Column Width="22">Owner</Column>
    <Column Prose="true" Row="CommandAndStep">Command</Column>
  </Table>
  <Table Type="EtcdRunJournalStep">
    <Column Width="20" As="Moment">StartedAt</Column>
    <Column Width="9" Tone="true">Succeeded</Column>
    <Column Width="22">HostName</Column>
    <Column Prose="true">Action</Column>
  </Table>
  <Table Type="EtcdLogEntry">
    <Column As="Moment" Width="20">Time</Column>
    <Column Width="12">Member</Column>
    <Column Width="7">Source</Column>
    <Column Tone="true" Width="7">Level</Column>
    <Column Prose="true">Message</Column>
  </Table>
  <Text Type="EtcdHostCheck" Color="LineColor" Compact="true">
    $_ -is [EtcdHa.EtcdHostCheck] ? [EtcdHa.Formatting.ViewMethod]::ToString('HostCheck', ($_, $Host, $PWD)) : "$_"
  </Text>
  <Table Type="EtcdHostCheck" View="Table">
    <Column Width="11" Tone="true">Severity</Column>
    <Column Width="14">Member</Column>
    <Column Width="16">Check</Column>
    <Column Prose="true" Row="FindingAndRemedy">Finding</Column>
  </Table>
  <Table Type="EtcdFileCheck" Group="Member">
    <Column Width="6" Tone="true">Passed</Column>
    <Column Width="4">Mode</Column>
    <Column Width="10" As="Date">NotAfter</Column>
    <Column Prose="true" Row="FileAndFindings">Path</Column>
  </Table>
  <Table Type="EtcdStaticPod">
    <Column Width="14">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="9">Generator</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column>Image</Column>
  </Table>
  <Table Type="EtcdClientFiles">
    <Column Width="24">HostName</Column>
    <Column Width="10">Status</Column>
    <Column Width="7" Align="Right">Changed</Column>
    <Column Width="14">SourceMember</Column>
    <Column Width="10" As="Date">NotAfter</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdExternalEndpoint">
    <Column Width="22">HostName</Column>
    <Column Width="13">Source</Column>
    <Column Width="32">Endpoint</Column>
    <Column>State</Column>
  </Table>
  <Table Type="EtcdExternalConfigUpdate">
    <Column Width="22">HostName</Column>
    <Column Width="13">Source</Column>
    <Column Width="10">Status</Column>
    <Column Width="9" As="Took" Align="Right">Duration</Column>
    <Column As="Joined" Prose="true">Endpoints</Column>
  </Table>
  <Table Type="EtcdMemberIdentity">
    <Column Width="16">Member</Column>
    <Column Width="16">MemberId</Column>
    <Column Width="16">ClusterId</Column>
    <Column>ClientUrl</Column>
  </Table>
  <Table Type="EtcdBackup" Group="Cluster">
    <Column Width="20" As="Moment">Time</Column>
    <Column Width="10" Tone="true">IsVerified</Column>
    <Column Width="10" Tone="true">IsComplete</Column>
    <Column Width="6" As="Bytes" Align="Right">Length</Column>
    <Column Row="PathAndProblem" LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdScheduledBackup" Group="Cluster">
    <Column Width="20" As="Moment">Time</Column>
    <Column Width="15" Align="Right">Revision</Column>
    <Column Width="10" Tone="true">IsVerified</Column>
    <Column Width="6" As="Bytes" Align="Right">Length</Column>
    <Column>Member</Column>
  </Table>
  <Table Type="EtcdBackupSchedule" Group="Topology">
    <Column Width="13" Tone="true">State</Column>
    <Column Width="8" As="Duration">Interval</Column>
    <Column Width="17" As="Minute">LastBackup</Column>
    <Column Width="17" As="Minute">NextRun</Column>
    <Column Prose="true">Reason</Column>
  </Table>
  <Table Type="EtcdBackupScheduleHost">
    <Column Width="14">Member</Column>
    <Column Width="13" Tone="true">State</Column>
    <Column Width="20" As="Moment">LastBackup</Column>
    <Column Prose="true">Reason</Column>
  </Table>
  <Table Type="EtcdSnapshot">
    <Column Width="10" Tone="true">Integrity</Column>
    <Column Width="10" Tone="true">HashCheck</Column>
    <Column Width="9">Boot</Column>
    <Column Width="10" Align="Right">Revision</Column>
    <Column Width="6" As="Bytes" Align="Right">Length</Column>
    <Column Row="PathAndFindings" LocalPath="true">Path</Column>
  </Table>
  <Text Type="EtcdDatabaseRepair" Color="LineColor">
    $_ -is [EtcdHa.EtcdDatabaseRepair] ? [EtcdHa.Formatting.ViewMethod]::ToString('DatabaseRepair', ($_, $Host, $PWD)) : "$_"
  </Text>
  <Table Type="EtcdSalvageFinding">
    <Column Width="16">State</Column>
    <Column Row="KeyAndReason">Key</Column>
  </Table>
  <Table Type="EtcdSalvagedType">
    <Column Width="10" Align="Right">Keys</Column>
    <Column>ResourceType</Column>
  </Table>
  <Table Type="EtcdSnapshotUsage" Group="GroupedBy">
    <Column Width="9" As="Bytes" Align="Right">TotalSize</Column>
    <Column Width="10" Align="Right">Keys</Column>
    <Column Width="6" As="Bytes" Align="Right">Size</Column>
    <Column Width="12" Align="Right">OldRevisions</Column>
    <Column Width="7" As="Bytes" Align="Right">OldSize</Column>
    <Column>Name</Column>
  </Table>
  <Table Type="EtcdObjectDifference" Group="SnapshotPath">
    <Column Width="8">Change</Column>
    <Column Width="6" As="Bytes" Align="Right">Size</Column>
    <Column>ResourceType</Column>
    <Column>Namespace</Column>
    <Column>Name</Column>
  </Table>
  <Table Type="EtcdObjectRestore">
    <Column Width="14" Tone="true">State</Column>
    <Column>ResourceType</Column>
    <Column>Namespace</Column>
    <Column>Name</Column>
  </Table>
  <Text Type="EtcdHealthReport">$_.Lines</Text>
  <Table Type="EtcdEndpointHealth">
    <Column Width="28">Endpoint</Column>
    <Column Width="12">Member</Column>
    <Column Width="7" Tone="true">Healthy</Column>
    <Column Width="8" As="Took" Align="Right">Took</Column>
    <Column Prose="true">Details</Column>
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
  <Table Type="EtcdStaticPodManifest">
    <Column Width="14">Member</Column>
    <Column Width="10">Status</Column>
    <Column Width="30">Image</Column>
    <Column LocalPath="true">Path</Column>
  </Table>
  <Table Type="EtcdImageReference">
    <Column Width="48">Image</Column>
    <Column Width="11">EtcdVersion</Column>
    <Column>KubernetesVersion</Column>
  </Table>
  <Text Type="EtcdPlan">
    $_ -is [EtcdHa.EtcdPlan] ? [EtcdHa.Formatting.ViewMethod]::ToString('Plan', ($_, $Host)) : $_.Summary
  </Text>
  <Table Type="EtcdPlanStep">
    <Column Width="6" Align="Right">Number</Column>
    <Column Width="13">Component</Column>
    <Column Width="14">Member</Column>
    <Column Width="10">Change</Column>
    <Column Row="PlannedTargetAndReason">Target</Column>
  </Table>
  <Text Type="EtcdOperation">
    $format = { $args[0] | Out-String -Width ([EtcdHa.Formatting.ViewMethod]::ToString('Width', (,$Host))) }
    $_ -is [EtcdHa.EtcdOperation] ? [EtcdHa.Formatting.ViewMethod]::ToString('Operation', ($_, $format)) : "$_"
  </Text>
  <Table Type="EtcdPhase">
    <Column Width="26">Id</Column>
    <Column Width="10" Tone="true">Outcome</Column>
    <Column Width="9" As="Took">Duration</Column>
    <Column Prose="true">Description</Column>
  </Table>
  <Table Type="EtcdDifference" Group="Member">
    <Column Width="11" Tone="true">Severity</Column>
    <Column Width="14">Kind</Column>
    <Column Prose="true">Difference</Column>
  </Table>
</Views>
