/**
 * Black-box tests of the launcher: processes, files, signals and exit codes. Knows {@code
 * bin/sampo} and the network APIs, and must not know the server's internals. Start with {@link
 * LauncherTest}.
 */
@NullMarked
package io.sampo.launcher;

import org.jspecify.annotations.NullMarked;
