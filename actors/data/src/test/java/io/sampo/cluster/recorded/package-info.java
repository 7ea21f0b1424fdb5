/**
 * Golden-file support for checking that this build still reads and writes the messages of released
 * builds. Generates and compares values by reflection, without knowing their meaning.
 */
@NullMarked
package io.sampo.cluster.recorded;

import org.jspecify.annotations.NullMarked;
