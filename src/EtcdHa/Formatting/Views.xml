<?xml version="1.0" encoding="utf-8"?>
<!--
  What PowerShell shows of each type; Views.xslt makes EtcdHa.Format.ps1xml of it.

  Every column is a property of that name, so that what is seen can be asked for. What matters most comes first, as PowerShell leaves out the
  last columns where a window is narrow.

  Table   rows of a type; Format-List shows the same properties. Group: what rows are grouped by. View: a name for Format-Table -View.
          Wrap: the last column breaks its lines.
  Column  a property. As: the function of Display.cs that says its value; Row: one that is given the whole row. Tone: colour where it is bad.
          Width: fixed, for rows that are shown while they come.
          What came out of Export-Clixml, a job or remoting has no row or value for these functions: its property is shown as it is.
  List    one object, a property a line. Optional: only where it has a value.
  Text    lines of text.
-->
<Views>
  <Table Type="EtcdMember">
    <Column>Name</Column>
    <Column>Address</Column>
    <Column As="OrDefault">SshTarget</Column>
    <Column As="OrDefault" Align="Right">ClientPort</Column>
    <Column As="OrDefault" Align="Right">PeerPort</Column>
    <Column As="OrDefault" Align="Right">MetricsPort</Column>
    <Column As="Joined">ExtraArgs</Column>
  </Table>
  <List Type="EtcdTopology">
    <Column Optional="true">Name</Column>
    <Column Optional="true">Path</Column>
    <Column Row="Members">Members</Column>
    <Column>KubernetesVersion</Column>
    <Column>KubeadmApiVersion</Column>
    <Column Row="Image">ImageTag</Column>
    <Column>DataDirectory</Column>
    <Column>CertificatesDirectory</Column>
    <Column>ClientPort</Column>
    <Column>PeerPort</Column>
    <Column>MetricsPort</Column>
    <Column As="Algorithm">KeyAlgorithm</Column>
    <Column As="Duration">CertificateValidity</Column>
    <Column As="Duration">CaCertificateValidity</Column>
    <Column Row="Token">InitialClusterToken</Column>
    <Column As="Ssh">Ssh</Column>
    <Column As="Joined" Optional="true">ExtraArgs</Column>
    <Column As="Joined" Optional="true">ExtraEnvs</Column>
    <Column As="Joined" Optional="true">ServerCertSans</Column>
    <Column As="Joined" Optional="true">PeerCertSans</Column>
  </List>
  <Table Type="EtcdSshTarget">
    <Column>HostName</Column>
    <Column As="OrDefault" Align="Right">Port</Column>
    <Column As="OrDefault">UserName</Column>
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
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column>KubeletVersion</Column>
    <Column>ContainerRuntime</Column>
    <Column>CgroupDriver</Column>
  </Table>
  <Table Type="EtcdHostImage" Wrap="true">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column>Tool</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column>Image</Column>
  </Table>
  <Table Type="EtcdKubeadmConfig" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>ApiVersion</Column>
    <Column>Path</Column>
  </Table>
  <Table Type="EtcdCertificateAuthority" Wrap="true">
    <Column>Subject</Column>
    <Column>Status</Column>
    <Column As="Date">NotAfter</Column>
    <Column>HasKey</Column>
    <Column As="Algorithm">KeyAlgorithm</Column>
    <Column>Path</Column>
  </Table>
  <Table Type="EtcdCertificateSet" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column As="Count" Align="Right">Certificates</Column>
    <Column As="Date">NotAfter</Column>
    <Column>Path</Column>
  </Table>
  <Table Type="EtcdCertificate" Group="Folder" Wrap="true">
    <Column>Name</Column>
    <Column As="Date">NotAfter</Column>
    <Column>Status</Column>
    <Column As="Algorithm">KeyAlgorithm</Column>
    <Column As="Joined">SubjectAlternativeName</Column>
  </Table>
  <!-- Sorted by what ends first, and so not grouped. -->
  <Table Type="EtcdFoundCertificate" Wrap="true">
    <Column As="Date">NotAfter</Column>
    <Column Align="Right">DaysLeft</Column>
    <Column Tone="true">State</Column>
    <Column Row="Where">Member</Column>
    <Column>Source</Column>
    <Column>Name</Column>
    <Column As="Joined">Findings</Column>
  </Table>
  <Table Type="EtcdCertificateRenewal">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Name</Column>
    <Column>Status</Column>
    <Column As="Date">OldNotAfter</Column>
    <Column As="Date">NotAfter</Column>
  </Table>
  <Table Type="EtcdCertificateRequest" Wrap="true">
    <Column>Member</Column>
    <Column>Name</Column>
    <Column>Status</Column>
    <Column As="Algorithm">KeyAlgorithm</Column>
    <Column>Path</Column>
  </Table>
  <Table Type="EtcdMemberFiles">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column Align="Right">Changed</Column>
    <Column>IncludesCaKey</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdStepResult">
    <Column>Change</Column>
    <Column>Action</Column>
    <Column>Target</Column>
    <Column>Mode</Column>
    <Column>Reason</Column>
  </Table>
  <Table Type="EtcdMemberRemoval" Wrap="true">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column Align="Right">Changed</Column>
    <Column>WasRunning</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column>QuorumEffect</Column>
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
    <Column Align="Right">Serving</Column>
    <Column Align="Right">Voters</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdMemberStatus" Wrap="true">
    <Column>Name</Column>
    <Column Tone="true">State</Column>
    <Column>Role</Column>
    <Column Align="Right">Lag</Column>
    <Column>Version</Column>
    <Column Row="ReasonAndRemedy">Reason</Column>
    <Column>Container</Column>
    <Column>MemberId</Column>
  </Table>
  <Table Type="EtcdClusterRestore" Wrap="true">
    <Column>Source</Column>
    <Column Align="Right">RestoredRevision</Column>
    <Column Align="Right">NewestKnownRevision</Column>
    <Column Align="Right">Revision</Column>
    <Column Align="Right">Serving</Column>
    <Column Align="Right">Voters</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdRecoveryOption" Wrap="true">
    <Column>Way</Column>
    <Column>Source</Column>
    <Column>Loses</Column>
    <Column Align="Right">Term</Column>
    <Column Align="Right">Index</Column>
    <Column Align="Right">Revision</Column>
    <Column As="Moment">WrittenAt</Column>
    <Column>Has</Column>
  </Table>
  <Table Type="EtcdAuthorityUpdate" Wrap="true">
    <Column>Pass</Column>
    <Column>Member</Column>
    <Column>Status</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column As="Joined">Probes</Column>
  </Table>
  <Table Type="EtcdAuthorityProbe">
    <Column>Url</Column>
    <Column>IsStaying</Column>
    <Column>IsAccepted</Column>
  </Table>
  <Table Type="EtcdAlarm" Wrap="true">
    <Column>Member</Column>
    <Column>MemberId</Column>
    <Column Tone="true">Alarm</Column>
    <Column>Meaning</Column>
    <Column>Remedy</Column>
  </Table>
  <Table Type="EtcdDataComparison" Wrap="true">
    <Column>Name</Column>
    <Column Tone="true">State</Column>
    <Column Align="Right">Hash</Column>
    <Column Align="Right">Revision</Column>
    <Column Align="Right">CompactRevision</Column>
    <Column>Finding</Column>
  </Table>
  <Table Type="EtcdQuorumDecision" Wrap="true">
    <Column>Step</Column>
    <Column>Member</Column>
    <Column Tone="true">Verdict</Column>
    <Column Align="Right">Staying</Column>
    <Column Align="Right">Quorum</Column>
    <Column>Text</Column>
    <Column>Remedy</Column>
  </Table>
  <Table Type="EtcdQuorumMember" Wrap="true">
    <Column>Name</Column>
    <Column Tone="true">Service</Column>
    <Column>IsLeader</Column>
    <Column>IsLearner</Column>
    <Column As="Joined">PeerUrls</Column>
    <Column>Reason</Column>
  </Table>
  <Table Type="EtcdClusterStatus" Wrap="true">
    <Column>Cluster</Column>
    <Column Tone="true">State</Column>
    <Column Align="Right">Healthy</Column>
    <Column Align="Right">Voters</Column>
    <Column>Leader</Column>
    <Column>Reason</Column>
    <Column Align="Right">SpareFailures</Column>
    <Column As="Joined">Versions</Column>
    <Column As="Date">CertificateNotAfter</Column>
    <Column As="Date">VerifiedBackup</Column>
  </Table>
  <List Type="EtcdQuorum">
    <Column>Summary</Column>
    <Column As="Joined">Members</Column>
    <Column>Leader</Column>
    <Column>SpareFailures</Column>
    <Column As="Joined" Optional="true">Problems</Column>
  </List>
  <Table Type="EtcdRunJournal" Wrap="true">
    <Column Row="Where">Member</Column>
    <Column Tone="true">State</Column>
    <Column As="Moment">StartedAt</Column>
    <Column>Owner</Column>
    <Column As="Count" Align="Right">Steps</Column>
    <Column Row="CommandAndStep">Command</Column>
  </Table>
  <Table Type="EtcdHostCheck" Group="Member" Wrap="true">
    <Column Tone="true">Severity</Column>
    <Column>Check</Column>
    <Column Row="FindingAndRemedy">Finding</Column>
  </Table>
  <Table Type="EtcdUpdateCheck" Wrap="true">
    <Column Tone="true">Severity</Column>
    <Column>Check</Column>
    <Column Row="UpdateFinding">Finding</Column>
  </Table>
  <Table Type="EtcdFileCheck" Group="Member" Wrap="true">
    <Column Tone="true">Passed</Column>
    <Column>Path</Column>
    <Column>Mode</Column>
    <Column As="Date">NotAfter</Column>
    <Column As="Joined">Findings</Column>
  </Table>
  <Table Type="EtcdStaticPod" Wrap="true">
    <Column>Member</Column>
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column>Generator</Column>
    <Column As="Took" Align="Right">Duration</Column>
    <Column>Image</Column>
  </Table>
  <Table Type="EtcdClientFiles">
    <Column>HostName</Column>
    <Column>Status</Column>
    <Column Align="Right">Changed</Column>
    <Column>CertificateOf</Column>
    <Column As="Date">NotAfter</Column>
    <Column As="Took" Align="Right">Duration</Column>
  </Table>
  <Table Type="EtcdExternalEndpoint">
    <Column>HostName</Column>
    <Column>Source</Column>
    <Column>Endpoint</Column>
    <Column>EndpointOf</Column>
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
    <Column>PeerUrl</Column>
  </Table>
  <Table Type="EtcdBackup" Wrap="true">
    <Column As="Moment">Time</Column>
    <Column>Cluster</Column>
    <Column Tone="true">IsVerified</Column>
    <Column Tone="true">IsComplete</Column>
    <Column Align="Right">Revision</Column>
    <Column As="Bytes" Align="Right">Length</Column>
    <Column>Path</Column>
  </Table>
  <Table Type="EtcdBackupSchedule" Wrap="true">
    <Column>Topology</Column>
    <Column Tone="true">State</Column>
    <Column As="Moment">LastBackup</Column>
    <Column As="Moment">NextRun</Column>
    <Column>Reason</Column>
  </Table>
  <Table Type="EtcdBackupScheduleHost" Wrap="true">
    <Column>Member</Column>
    <Column Tone="true">State</Column>
    <Column As="Moment">LastRun</Column>
    <Column As="Moment">LastBackup</Column>
    <Column>Reason</Column>
  </Table>
  <Table Type="EtcdSnapshot" Wrap="true">
    <Column Tone="true">Integrity</Column>
    <Column Tone="true">LiveProof</Column>
    <Column>Boot</Column>
    <Column Align="Right">Revision</Column>
    <Column Align="Right">Keys</Column>
    <Column As="Bytes" Align="Right">Length</Column>
    <Column As="Joined">Findings</Column>
    <Column>Path</Column>
  </Table>
  <Table Type="EtcdStaging" Wrap="true">
    <Column>Topology</Column>
    <Column>HasCaKey</Column>
    <Column>HasMemberKeys</Column>
    <Column>SnapshotCount</Column>
    <Column As="Date">NotAfter</Column>
    <Column As="Date">CaNotAfter</Column>
    <Column>StagingPath</Column>
  </Table>
  <Text Type="EtcdHealthReport">$_.Lines</Text>
  <Table Type="EtcdEndpointHealth" Wrap="true">
    <Column>Endpoint</Column>
    <Column>Member</Column>
    <Column Tone="true">Healthy</Column>
    <Column As="Took" Align="Right">Took</Column>
    <Column>Version</Column>
    <Column>Role</Column>
    <Column>Error</Column>
  </Table>
  <!-- What etcdctl endpoint status shows. -->
  <Table Type="EtcdEndpointHealth" View="Status">
    <Column>Member</Column>
    <Column>Version</Column>
    <Column>Role</Column>
    <Column As="Joined">Alarms</Column>
    <Column As="Bytes" Align="Right">DbSize</Column>
    <Column Align="Right">RaftTerm</Column>
    <Column Align="Right">RaftIndex</Column>
    <Column>MemberId</Column>
    <Column Align="Right">RaftAppliedIndex</Column>
    <Column As="Bytes" Align="Right">DbSizeInUse</Column>
    <Column As="Bytes" Align="Right">DbSizeQuota</Column>
    <Column>Error</Column>
  </Table>
  <Table Type="EtcdStaticPodManifest" Wrap="true">
    <Column>Member</Column>
    <Column>Status</Column>
    <Column>Image</Column>
    <Column>Path</Column>
  </Table>
  <Table Type="EtcdContainerImage">
    <Column>Image</Column>
    <Column>EtcdVersion</Column>
    <Column>KubernetesVersion</Column>
  </Table>
  <Text Type="EtcdPlan">$_ -is [EtcdHa.EtcdPlan] ? [EtcdHa.Formatting.Display]::Plan($_) : $_.Summary</Text>
  <Table Type="EtcdPlanStep" Wrap="true">
    <Column Align="Right">Number</Column>
    <Column>Phase</Column>
    <Column>Member</Column>
    <Column>Change</Column>
    <Column>Target</Column>
    <Column>Reason</Column>
  </Table>
  <Table Type="EtcdPlanStepResult" Wrap="true">
    <Column Width="11" Tone="true">Outcome</Column>
    <Column Width="8" As="Took" Align="Right">Duration</Column>
    <Column Row="StepAndError">Step</Column>
  </Table>
  <Text Type="EtcdOperation">"$_"; if ($_ -is [EtcdHa.EtcdOperation]) { [EtcdHa.Formatting.Display]::DetailsByType($_).ForEach({ ($_ | Out-String).TrimEnd() -split '\r?\n' }) }</Text>
  <Table Type="EtcdPhase" Wrap="true">
    <Column>Id</Column>
    <Column Tone="true">Outcome</Column>
    <Column As="Took">Duration</Column>
    <Column>Description</Column>
  </Table>
  <List Type="EtcdRun">
    <Column Tone="true">Outcome</Column>
    <Column Optional="true">Reason</Column>
    <Column Row="Summary">Plan</Column>
    <Column Row="StepCounts">Steps</Column>
    <Column Row="FileCounts" Optional="true">Files</Column>
    <Column Row="HealthCounts" Optional="true">Health</Column>
    <Column As="Moment">StartedAt</Column>
    <Column As="Took">Duration</Column>
    <Column>RunId</Column>
  </List>
  <Table Type="EtcdDifference" Group="Member" Wrap="true">
    <Column Tone="true">Severity</Column>
    <Column>Kind</Column>
    <Column>Difference</Column>
  </Table>
</Views>
