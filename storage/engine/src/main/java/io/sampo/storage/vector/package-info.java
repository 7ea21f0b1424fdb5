/**
 * Vector storage, encodings and distance kernels. Independent of points, filters and segments.
 * Start with {@link DenseVectorEncoding} and {@link DistanceKernels}.
 */
@NullMarked
package io.sampo.storage.vector;

import org.jspecify.annotations.NullMarked;
