package io.sampo.extreme;

/** A REST route or gRPC method for which requests can be generated. */
interface Endpoint {
  /** The effect of a request, which decides how often it is sent, and to which collections. */
  enum Effect {
    READ_POINTS,
    UPSERT_POINTS,
    CHANGE_POINTS,
    /** Reads collection info, telemetry and the like. */
    INSPECT,
    /** Changes settings, indexes, vector names, shard keys or aliases. */
    CHANGE_SCHEMA,
    CREATE_OR_DELETE_COLLECTION,
    CHANGE_SNAPSHOTS
  }

  Effect effect();

  Request generate(Draw draw, Target target);
}
