/**
 * What all tests of server processes share: one REST client, and one way each to wait, to run
 * clients and programs, to draw choices and to read options. It knows no particular test. Start
 * with {@link Rest}.
 */
@NullMarked
package io.sampo.harness;

import org.jspecify.annotations.NullMarked;
