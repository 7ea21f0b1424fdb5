/**
 * Contract tests that replay recorded Qdrant requests against a running Sampo and compare the
 * responses. Uses only the network APIs; must not know the server's internals.
 */
@NullMarked
package io.sampo.contract;

import org.jspecify.annotations.NullMarked;
