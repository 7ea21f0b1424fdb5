package io.sampo.fault;

import java.util.Optional;

/**
 * A recorded read of one point.
 *
 * @param last whether this is a final read, made after the cluster settled
 * @param where the peer that served the read
 */
record RecordedRead(
    long point, Optional<ExpectedPoint> found, long begin, long end, boolean last, String where) {}
