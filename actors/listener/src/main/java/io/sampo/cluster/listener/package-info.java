/**
 * Accepts the connections of REST and gRPC clients, and accounts for responses that they have not
 * read yet. It knows nothing of their requests.
 */
@NullMarked
package io.sampo.cluster.listener;

import org.jspecify.annotations.NullMarked;
