package io.sampo.node.network;

/** How a node reaches snapshot URLs, buckets and model providers. */
public record OutboundSettings(ProxyVariables proxies, OutboundTls.Settings tls) {}
