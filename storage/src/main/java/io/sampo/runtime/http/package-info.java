/** URLs, connections and headers of outgoing HTTP requests. */
@NullMarked
package io.sampo.runtime.http;

import org.jspecify.annotations.NullMarked;
