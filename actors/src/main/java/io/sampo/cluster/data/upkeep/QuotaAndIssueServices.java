package io.sampo.cluster.data.upkeep;

/** Bundles a node's quota checks and issue registry. */
public record QuotaAndIssueServices(
    NodeQuotaEnforcer quotas, PeerQuotaChecker peers, IssueRegistry issues) {}
