/**
 * The data of one shard: appendable and sealed segments, id lookup and immutable read views. Must
 * not depend on replicas, peers or actors.
 */
@NullMarked
package io.sampo.storage.segment;

import org.jspecify.annotations.NullMarked;
