package io.sampo.contract;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.Map;

/**
 * A server response to an oracle step.
 *
 * @param status a numeric HTTP status, or the name of a gRPC code
 * @param body JSON, or a text node for any other content
 * @param headers with lower-case names
 */
public record OracleResponse(String status, JsonNode body, Map<String, String> headers) {}
