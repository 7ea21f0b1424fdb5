/**
 * Bounded, read-only access to untrusted files in folders and nested tar archives. Must not depend
 * on what the files mean. Start with {@link SourceFolder}.
 */
@NullMarked
package io.sampo.storage.qdrant.source;

import org.jspecify.annotations.NullMarked;
