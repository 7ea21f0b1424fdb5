/**
 * Enforces memory and disk quotas, and finds the issues that are reported to operators. Start with
 * {@link QuotaAndIssueServices}. It must not know REST or gRPC.
 */
@NullMarked
package io.sampo.cluster.data.upkeep;

import org.jspecify.annotations.NullMarked;
