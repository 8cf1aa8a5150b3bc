// The tests use the mutated copies of these types, not the originals in EtcdHa.Core.
extern alias rules;

global using ClusterView = rules::EtcdHa.Core.Quorum.ClusterView;
global using Disturbance = rules::EtcdHa.Core.Quorum.Disturbance;
global using IdentityRule = rules::EtcdHa.Core.Quorum.IdentityRule;
global using NextStartRule = rules::EtcdHa.Core.Quorum.NextStartRule;
global using QuorumRule = rules::EtcdHa.Core.Quorum.QuorumRule;
global using RestartRule = rules::EtcdHa.Core.Quorum.RestartRule;
global using BootstrapRule = rules::EtcdHa.Core.Quorum.Safety.BootstrapRule;
global using ClusterFacts = rules::EtcdHa.Core.Quorum.Safety.ClusterFacts;
global using FreshnessRule = rules::EtcdHa.Core.Quorum.Safety.FreshnessRule;
global using HostIdentityRule = rules::EtcdHa.Core.Quorum.Safety.HostIdentityRule;
global using HostRole = rules::EtcdHa.Core.Quorum.Safety.HostRole;
global using InspectedHost = rules::EtcdHa.Core.Quorum.Safety.InspectedHost;
global using SafetyRules = rules::EtcdHa.Core.Quorum.Safety.SafetyRules;
global using UnfinishedRule = rules::EtcdHa.Core.Quorum.Safety.UnfinishedRule;
