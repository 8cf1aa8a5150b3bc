// The tests use the mutated copies of these types, not the originals in EtcdHa.Core.
extern alias rules;

global using ClusterView = rules::EtcdHa.Core.Cluster.Quorum.ClusterView;
global using Disruption = rules::EtcdHa.Core.Cluster.Quorum.Disruption;
global using IdentityRule = rules::EtcdHa.Core.Cluster.Quorum.IdentityRule;
global using NextStartRule = rules::EtcdHa.Core.Cluster.Quorum.NextStartRule;
global using QuorumRule = rules::EtcdHa.Core.Cluster.Quorum.QuorumRule;
global using RestartRule = rules::EtcdHa.Core.Cluster.Quorum.RestartRule;
global using BootstrapRule = rules::EtcdHa.Core.Cluster.Safety.BootstrapRule;
global using ClusterFacts = rules::EtcdHa.Core.Cluster.Safety.ClusterFacts;
global using ClusterHistory = rules::EtcdHa.Core.Cluster.Safety.ClusterHistory;
global using ClusterIdentity = rules::EtcdHa.Core.Cluster.Safety.ClusterIdentity;
global using DataLoss = rules::EtcdHa.Core.Cluster.Safety.DataLoss;
global using FreshnessRule = rules::EtcdHa.Core.Cluster.Safety.FreshnessRule;
global using HostIdentityRule = rules::EtcdHa.Core.Cluster.Safety.HostIdentityRule;
global using HostRole = rules::EtcdHa.Core.Cluster.Safety.HostRole;
global using InspectedHost = rules::EtcdHa.Core.Cluster.Safety.InspectedHost;
global using KnownRevision = rules::EtcdHa.Core.Cluster.Safety.KnownRevision;
global using Ownership = rules::EtcdHa.Core.Cluster.Safety.Ownership;
global using RestoreRule = rules::EtcdHa.Core.Cluster.Safety.RestoreRule;
global using SafetyRules = rules::EtcdHa.Core.Cluster.Safety.SafetyRules;
global using UnfinishedRule = rules::EtcdHa.Core.Cluster.Safety.UnfinishedRule;
