/**
 * Tunes the JVM for a server: garbage collection, carrier threads, and limits. Each class stands
 * alone. It must not know requests or the cluster. Start with {@link PeriodicGcPolicy}.
 */
@NullMarked
package io.sampo.node.jvm;

import org.jspecify.annotations.NullMarked;
