/**
 * Reads data files as rows of named values: CSV, JSON, Parquet and NumPy arrays. Must not know
 * about collections, servers or the terminal. Start with {@link Input}.
 */
@NullMarked
package io.sampo.node.cli.rows;

import org.jspecify.annotations.NullMarked;
