/**
 * The client of the change stream behind "sampo changes". Must not know the command line. Start
 * with {@link ChangeReader}.
 */
@NullMarked
package io.sampo.node.cli.changes;

import org.jspecify.annotations.NullMarked;
