/**
 * Collection settings, their defaults and how updates merge into them. Must not depend on points or
 * requests.
 */
@NullMarked
package io.sampo.storage.schema;

import org.jspecify.annotations.NullMarked;
