/**
 * The JSON of the responses that Qdrant does not have; start with {@link ApiJson}. It must not know
 * any particular response, nor HTTP.
 */
@NullMarked
package io.sampo.cluster.api.json;

import org.jspecify.annotations.NullMarked;
