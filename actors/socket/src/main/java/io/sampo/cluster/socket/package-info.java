/**
 * Accepts the connections of REST and gRPC clients (decisions 0039, 0040), and accounts for
 * responses that they have not read yet. It knows nothing of their requests. Start with {@link
 * ClientListener}.
 */
@NullMarked
package io.sampo.cluster.socket;

import org.jspecify.annotations.NullMarked;
