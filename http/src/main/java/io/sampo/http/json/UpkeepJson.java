package io.sampo.http.json;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.collection.api.RequestLimits;
import io.sampo.cluster.collection.api.Rule;
import io.sampo.cluster.upkeep.Issue;
import io.sampo.cluster.upkeep.PeerQuotas;
import io.sampo.cluster.upkeep.QuotaConfig;
import io.sampo.cluster.upkeep.Quotas;
import io.sampo.cluster.upkeep.ResourceUsage;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/** Reads and writes the JSON of the {@code /quotas} and {@code /issues} endpoints. */
public final class UpkeepJson {
  private UpkeepJson() {}

  /** Reads the cluster-wide quota configuration. */
  public static QuotaConfig quotas(Json json, At at) {
    var fields = Fields.of(json, "QuotaConfig");
    return new QuotaConfig(
        fields.or("enabled", Read::bool, false),
        percent(fields, "max_resident_memory_percent", at, RequestLimits.PERCENT),
        percent(fields, "max_disk_usage_percent", at, RequestLimits.PERCENT),
        percent(fields, "release_margin_percent", at, Rule.atMost(100L)));
  }

  private static @Nullable Integer percent(Fields fields, String name, At at, Rule<Long> rule) {
    var percent = fields.optional(name, Read::count, at, rule);
    return percent == null ? null : percent.intValue();
  }

  /** Writes the quota configuration and the current usage of this node and its peers. */
  public static void quotas(
      Quotas.Status status, Map<PeerId, PeerQuotas.Standing> peers, JsonGenerator out)
      throws IOException {
    Members.object(
        out,
        all -> {
          all.object("config", config -> config(status.config(), config))
              .object("usage", usage -> usage(status.usage(), usage));
          if (!peers.isEmpty()) {
            all.object("peers", members -> peers(peers, members));
          }
        });
  }

  private static void peers(Map<PeerId, PeerQuotas.Standing> peers, Members members)
      throws IOException {
    for (var peer : peers.entrySet()) {
      var standing = peer.getValue();
      members.object(
          peer.getKey().toString(),
          one ->
              one.always("exceeded", standing.refusal() != null)
                  .some("resident_memory_percent", standing.memoryPercent())
                  .some("disk_usage_percent", standing.diskPercent()));
    }
  }

  static void config(QuotaConfig config, Members members) throws IOException {
    members
        .always("enabled", config.enabled())
        .some("max_resident_memory_percent", config.maxResidentMemoryPercent())
        .some("max_disk_usage_percent", config.maxDiskUsagePercent())
        .some("release_margin_percent", config.releaseMarginPercent());
  }

  private static void usage(ResourceUsage usage, Members members) throws IOException {
    members
        .some("resident_memory_percent", orNull(usage.memory()))
        .some("disk_usage_percent", orNull(usage.disk()));
  }

  private static @Nullable Integer orNull(OptionalInt percent) {
    return percent.isPresent() ? percent.getAsInt() : null;
  }

  /** Writes the issues, each with a suggested solution. */
  public static void issues(List<Issue> issues, JsonGenerator out) throws IOException {
    out.writeStartObject();
    out.writeArrayFieldStart("issues");
    for (var issue : issues) {
      Members.object(out, one -> issue(issue, one));
    }
    out.writeEndArray();
    out.writeEndObject();
  }

  private static void issue(Issue issue, Members members) throws IOException {
    switch (issue) {
      case Issue.UnindexedField(var collection, var field, var type, _) ->
          members
              .always("id", "UNINDEXED_FIELD/" + collection + "/" + field)
              .always(
                  "description",
                  "Collection `%s` was slow to answer: a filter uses `%s`, which has no index for it"
                      .formatted(collection, field))
              .object("solution", all -> all.object("immediate", it -> index(issue, it)));
      case Issue.ClockSkew(var peer, var ahead, _) ->
          members
              .always("id", "CLOCK_SKEW/" + peer)
              .always(
                  "description",
                  "The clock of peer %s is %s s %s this peer's"
                      .formatted(
                          peer,
                          ahead.abs().toSeconds(),
                          ahead.isNegative() ? "behind" : "ahead of"))
              .object(
                  "solution",
                  all ->
                      all.always(
                          "refactor",
                          "Synchronize the clocks, for example with NTP. Until then writes get"
                              + " their timestamps from the median clock of the cluster"));
      case Issue.DifferingReplicas(var collection, var shard, var peer, var from, _) ->
          members
              .always("id", "DIFFERING_REPLICAS/%s.%d.%s".formatted(collection, shard, peer))
              .always(
                  "description",
                  "The replicas of shard %d of `%s` on peers %s and %s hold different points"
                      .formatted(shard, collection, from, peer))
              .object(
                  "solution",
                  all ->
                      all.always(
                          "refactor",
                          "They are made equal by their latest writes. If this stays, one is"
                              + " damaged: drop that replica, and copy the other"));
      case Issue.ShardSetAside(var collection, var shard, var reason, _) ->
          members
              .always("id", "SHARD_SET_ASIDE/" + collection + "/" + shard)
              .always(
                  "description",
                  "Shard %s of `%s` does not serve on this peer: %s"
                      .formatted(shard, collection, reason))
              .object(
                  "solution",
                  all ->
                      all.always(
                          "refactor",
                          "A shard with a healthy replica on another peer is recovered"
                              + " automatically. Otherwise remove the cause and restart the node,"
                              + " restore a snapshot, or delete the collection"));
      case Issue.FailedIndex(var collection, var field, var reason, _) ->
          members
              .always("id", "FAILED_INDEX/" + collection + "/" + field)
              .always(
                  "description",
                  "Collection `%s` reads payloads instead of using an index: %s"
                      .formatted(collection, reason))
              .object(
                  "solution",
                  all ->
                      all.always(
                          "refactor",
                          "Restart the node with a larger heap, or delete this or another index"));
      case Issue.TooManyCollections(var collections, _) ->
          members
              .always("id", "TOO_MANY_COLLECTIONS/")
              .always(
                  "description",
                  "There are " + collections + " collections; each has its own segments and files")
              .object(
                  "solution",
                  all ->
                      all.always(
                          "refactor",
                          "Keep points of one kind in one collection, and tell them apart by an"
                              + " indexed field with is_tenant"));
    }
    members
        .always("timestamp", issue.seen().toString())
        .some("related_collection", issue.relatedCollection());
  }

  private static void index(Issue issue, Members members) throws IOException {
    if (issue instanceof Issue.UnindexedField(var collection, var field, var type, _)) {
      var path = URLEncoder.encode(collection, StandardCharsets.UTF_8).replace("+", "%20");
      members
          .always("message", "Create a payload index for `" + field + "`")
          .object(
              "action",
              action ->
                  action
                      .always("method", "PUT")
                      .always("uri", "/collections/" + path + "/index")
                      .object(
                          "headers", headers -> headers.always("content-type", "application/json"))
                      .object(
                          "body",
                          body ->
                              body.always("field_name", field.text())
                                  .always("field_schema", Words.of(type))));
    }
  }
}
