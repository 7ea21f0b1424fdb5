package io.sampo.storage.model;

import java.util.Map;

/** A complete point in an upsert. Vectors are keyed by name; {@code ""} is the unnamed one. */
public record Point(PointId id, Map<String, VectorValue> vectors, Payload payload) {}
