package io.sampo.cluster.data.custody;

import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/** A file name of the form {@code <collection id>-<shard>-<number>}. */
record NumberedName(ReplicaId id, long number) {
  static final String UUID_FORM = "\\p{XDigit}{8}(?:-\\p{XDigit}{4}){3}-\\p{XDigit}{12}";
  private static final Pattern FORM = Pattern.compile("(" + UUID_FORM + ")-(\\d{1,9})-(\\d{1,18})");

  static Optional<NumberedName> parse(String name) {
    var parts = FORM.matcher(name);
    if (!parts.matches()) {
      return Optional.empty();
    }
    var id =
        new ReplicaId(
            UUID.fromString(parts.group(1)), new ShardId(Integer.parseInt(parts.group(2))));
    return Optional.of(new NumberedName(id, Long.parseLong(parts.group(3))));
  }

  @Override
  public String toString() {
    return id.collection() + "-" + id.shard() + "-" + number;
  }
}
