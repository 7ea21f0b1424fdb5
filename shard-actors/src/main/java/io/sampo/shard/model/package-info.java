/**
 * States, commands, events and decisions of a shard replica, as plain data. Must not know actors,
 * files or time.
 */
@NullMarked
package io.sampo.shard.model;

import org.jspecify.annotations.NullMarked;
