/**
 * Loads and validates configuration files and environment variables into one {@link
 * io.sampo.node.config.NodeSettings}. No other package reads configuration files. Must not contain
 * the logic that the settings control.
 */
@NullMarked
package io.sampo.node.config;

import org.jspecify.annotations.NullMarked;
