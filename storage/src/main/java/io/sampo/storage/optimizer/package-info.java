/**
 * The merge policy, which plans background merges from segment statistics alone. Must not depend on
 * files, threads or how a merge runs.
 */
@NullMarked
package io.sampo.storage.optimizer;

import org.jspecify.annotations.NullMarked;
