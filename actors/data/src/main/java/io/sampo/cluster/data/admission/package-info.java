/**
 * Decides whether a client's request may run, and prepares it: rights, strict mode, rate limits,
 * quotas, embedding and permits. It does not know how a request reaches its shards. Start with
 * {@link Admission}.
 */
@NullMarked
package io.sampo.cluster.data.admission;

import org.jspecify.annotations.NullMarked;
