/**
 * Valid but extreme requests against a node with a small heap, and the checks that it survives
 * them. Must not know more of the server than a client does. Start with {@link Round}.
 */
@NullMarked
package io.sampo.extreme;

import org.jspecify.annotations.NullMarked;
