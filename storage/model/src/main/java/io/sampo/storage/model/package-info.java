/**
 * Points, filters, updates, results and errors, which REST and gRPC both map to. Plain data; must
 * not depend on files, actors or wire formats. Start with {@link UpdateOperation} and {@link
 * Rejection}.
 */
@NullMarked
package io.sampo.storage.model;

import org.jspecify.annotations.NullMarked;
