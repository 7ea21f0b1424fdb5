package io.sampo.storage.journal;

/**
 * The metadata needed to deserialize a logged event.
 *
 * @param serializerId the Pekko serializer of the body
 * @param serializerManifest that serializer's name for the event type; may be empty
 * @param eventManifest the event adapter's manifest; may be empty
 * @param writerUuid the instance of the persistent actor that wrote it
 * @param timestampMillis write time in epoch milliseconds
 */
record EventSerializationMetadata(
    int serializerId,
    String serializerManifest,
    String eventManifest,
    String writerUuid,
    long timestampMillis) {}
