/**
 * Collection settings, their defaults and updates. Must not depend on points or requests. Start
 * with {@link CollectionConfig} and {@link CollectionSetting}.
 */
@NullMarked
package io.sampo.storage.schema;

import org.jspecify.annotations.NullMarked;
