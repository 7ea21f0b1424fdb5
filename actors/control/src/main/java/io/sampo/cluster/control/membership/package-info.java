/**
 * Adds and removes peers, chooses the voters, and reports readiness and the status of peers. It
 * must not know how their replicas are moved. Start with {@link AdmissionRules} and {@link
 * MembershipService}.
 */
@NullMarked
package io.sampo.cluster.control.membership;

import org.jspecify.annotations.NullMarked;
