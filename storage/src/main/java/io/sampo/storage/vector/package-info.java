/** Vector storage, encodings and distance kernels. Independent of points, filters and segments. */
@NullMarked
package io.sampo.storage.vector;

import org.jspecify.annotations.NullMarked;
