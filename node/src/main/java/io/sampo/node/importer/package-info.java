/**
 * Copies collections from a server or from files to a server, and compares them. Must not know the
 * terminal, or use an endpoint that Qdrant lacks.
 */
@NullMarked
package io.sampo.node.importer;

import org.jspecify.annotations.NullMarked;
