/**
 * What precedes serving: the server's arguments, checks of its storage and ports, and snapshots to
 * restore. Start with {@link StartFailure}, which every check throws. It must not know the running
 * node or the commands.
 */
@NullMarked
package io.sampo.node.startup;

import org.jspecify.annotations.NullMarked;
