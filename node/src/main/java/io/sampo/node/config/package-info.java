/**
 * Loads and validates configuration files and environment variables into one {@link
 * io.sampo.node.config.NodeSettings}. No other package reads configuration files. Must not know
 * what the settings are used for.
 */
@NullMarked
package io.sampo.node.config;

import org.jspecify.annotations.NullMarked;
