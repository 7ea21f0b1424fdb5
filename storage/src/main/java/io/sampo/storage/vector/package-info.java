/**
 * Vector storage, encodings and distance kernels. Must not depend on points, filters or segments.
 */
@NullMarked
package io.sampo.storage.vector;

import org.jspecify.annotations.NullMarked;
