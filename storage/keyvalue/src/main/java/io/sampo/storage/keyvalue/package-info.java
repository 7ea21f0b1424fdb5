/**
 * Small stores on LevelDB, for the WAL's index and the metadata. Keys and values are opaque bytes.
 * Start with {@link KeyValueStore}.
 */
@NullMarked
package io.sampo.storage.keyvalue;

import org.jspecify.annotations.NullMarked;
