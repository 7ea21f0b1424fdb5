/**
 * The catalog of collections, aliases and replica states that Raft replicates: its state, commands,
 * events and rules. Independent of actors.
 */
@NullMarked
package io.sampo.cluster.control.catalog;

import org.jspecify.annotations.NullMarked;
