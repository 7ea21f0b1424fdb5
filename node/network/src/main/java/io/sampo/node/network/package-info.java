/**
 * The TLS material and the proxies that the server and the commands share: PEM files, SSL contexts
 * and outbound connections. Start with {@link OutboundConnector}. It imports neither the server nor
 * the commands, and does not know what is requested.
 */
@NullMarked
package io.sampo.node.network;

import org.jspecify.annotations.NullMarked;
