/**
 * Imports collections into a server from another server or from files, and verifies the result.
 * Must not depend on the terminal, and may use only endpoints that Qdrant also has. Start with
 * {@link Importer}.
 */
@NullMarked
package io.sampo.node.cli.importer;

import org.jspecify.annotations.NullMarked;
