/**
 * The server's log and its audit log, both written by Logback. Start with {@link Logging}. It must
 * not know which events are logged or audited.
 */
@NullMarked
package io.sampo.node.logging;

import org.jspecify.annotations.NullMarked;
