/**
 * The merge policy, which plans background merges from segment statistics alone. Must not depend on
 * files, threads or how a merge runs. Start with {@link MergePolicy}.
 */
@NullMarked
package io.sampo.storage.optimizer;

import org.jspecify.annotations.NullMarked;
