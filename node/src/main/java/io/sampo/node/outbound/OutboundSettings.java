package io.sampo.node.outbound;

import io.sampo.node.tls.OutboundTls;

/** How a node reaches snapshot URLs and S3. */
public record OutboundSettings(ProxyVariables proxies, OutboundTls.Settings tls) {}
