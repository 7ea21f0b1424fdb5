/**
 * Ground-truth tests on real data: loads a data set through the client APIs and compares exact
 * search with brute force. Knows the network APIs, and must not know the server's internals. Start
 * with {@link TruthProgram}.
 */
@NullMarked
package io.sampo.truth;

import org.jspecify.annotations.NullMarked;
