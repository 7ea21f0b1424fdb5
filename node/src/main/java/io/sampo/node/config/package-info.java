/**
 * Loads and validates configuration files and environment variables into one {@link NodeSettings};
 * start with {@link ConfigLoader}. Keys that only the server reads are declared here; secret ones
 * stay private to their reader. No other package reads configuration files. Must not contain the
 * logic that the settings control.
 */
@NullMarked
package io.sampo.node.config;

import org.jspecify.annotations.NullMarked;
