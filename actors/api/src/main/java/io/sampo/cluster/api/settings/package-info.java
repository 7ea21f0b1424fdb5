/**
 * The keys of the node settings that any subsystem may read from a {@link
 * io.sampo.runtime.settings.NodeConfig}, one class per section. {@code conf/config.yaml} describes
 * each. It holds no secrets, and must not know where values come from or who reads them. Start with
 * {@link StorageKeys}.
 */
@NullMarked
package io.sampo.cluster.api.settings;

import org.jspecify.annotations.NullMarked;
