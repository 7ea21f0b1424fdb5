package io.sampo.cluster.control.catalog;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonInclude.Include;
import io.sampo.storage.schema.Memory;
import org.jspecify.annotations.Nullable;

/**
 * A Jackson mix-in for fields added after a record's first release. They are omitted when unset, so
 * that the JSON stays identical to that of older releases.
 */
interface OptionalFieldsMixin {
  /** The target shard of a transfer that copies points. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Integer toShard();

  /** The filter of a transfer that copies points. */
  @JsonInclude(Include.NON_NULL)
  @Nullable String filter();

  /** The scoring flag of a text index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Boolean scoring();

  /** The id tracker's memory setting in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Memory idTracker();

  /** The creation time in a collection's parameters. */
  @JsonInclude(Include.NON_NULL)
  @Nullable Long createdMicros();

  /** A collection's running resharding. */
  @JsonInclude(Include.NON_NULL)
  @Nullable ReshardingEntry resharding();

  /** The version of a collection's write hash ring. */
  @JsonInclude(Include.NON_DEFAULT)
  long ring();

  /** The number of a collection's last resharding. */
  @JsonInclude(Include.NON_DEFAULT)
  long lastResharding();

  /** The nested path of a payload index. */
  @JsonInclude(Include.NON_NULL)
  @Nullable String nested();

  /** The transfer policy of a replica recovery command. */
  @JsonInclude(Include.NON_NULL)
  @Nullable TransferPolicy policy();
}
