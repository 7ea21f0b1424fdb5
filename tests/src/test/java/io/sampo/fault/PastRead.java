package io.sampo.fault;

import java.util.Optional;

/**
 * A recorded read of one point.
 *
 * @param last whether this is a final read, made after the cluster settled
 * @param where the peer that served the read
 */
record PastRead(
    long point, Optional<Expected> found, long begin, long end, boolean last, String where) {}
