package io.sampo.node.outbound;

import io.sampo.node.tls.OutboundTls;

/** How a node reaches snapshot URLs, S3 and model providers. */
public record OutboundSettings(ProxyVariables proxies, OutboundTls.Settings tls) {}
