/**
 * What a node offers to its clients: interfaces, requests, rights and the records of responses.
 * Start with {@link NodeApi}. It must not know the control plane, the data plane or any feature.
 */
@NullMarked
package io.sampo.cluster.api;

import org.jspecify.annotations.NullMarked;
