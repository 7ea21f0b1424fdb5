/** Vector storage, encodings and distance kernels. Must not know points, filters or segments. */
@NullMarked
package io.sampo.storage.vector;

import org.jspecify.annotations.NullMarked;
