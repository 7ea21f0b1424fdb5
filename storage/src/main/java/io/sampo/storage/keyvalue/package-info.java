/** Small persistent key-value stores on LevelDB. Keys and values are opaque bytes. */
@NullMarked
package io.sampo.storage.keyvalue;

import org.jspecify.annotations.NullMarked;
