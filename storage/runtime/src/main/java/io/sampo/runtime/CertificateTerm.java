package io.sampo.runtime;

import java.time.Instant;

/**
 * The end of the validity of a certificate that this node uses.
 *
 * @param name tells an operator which certificate it is
 */
public record CertificateTerm(String name, Instant notAfter) {}
