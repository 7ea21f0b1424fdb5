package io.sampo.cluster.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.storage.schema.Memory;
import org.jspecify.annotations.Nullable;

/**
 * Members that records got after their first release. They travel only where they say something, so
 * that what a released build has written stays as it is.
 */
interface LaterMembers {
  /** Of a transfer. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Integer toShard();

  /** Of a transfer. */
  @JsonInclude(Include.NON_NULL)
  @Nullable String filter();

  /** Of a text index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Boolean scoring();

  /** Of a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Memory idTracker();

  /** Of a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Long createdMicros();

  /** Of a collection. */
  @JsonInclude(Include.NON_NULL)
  @Nullable ReshardingEntry resharding();

  /** Of a collection. */
  @JsonInclude(Include.NON_DEFAULT)
  long ring();

  /** Of a collection. */
  @JsonInclude(Include.NON_DEFAULT)
  long lastResharding();

  /** Of any payload index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable String nested();

  /** Of the order to bring a replica back. */
  @JsonInclude(Include.NON_NULL)
  @Nullable TransferPolicy policy();
}
