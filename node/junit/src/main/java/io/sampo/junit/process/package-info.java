/**
 * Starts and ends server processes, for the extension and for Sampo's own tests. It is not an API
 * for users. Start with {@link ServerProcess}.
 */
@NullMarked
package io.sampo.junit.process;

import org.jspecify.annotations.NullMarked;
