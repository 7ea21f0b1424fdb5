/**
 * Content digests of a few kilobytes, which show whether two replicas hold the same points. Must
 * not depend on segments, files or how replicas are compared. Start with {@link Digest}.
 */
@NullMarked
package io.sampo.storage.digest;

import org.jspecify.annotations.NullMarked;
