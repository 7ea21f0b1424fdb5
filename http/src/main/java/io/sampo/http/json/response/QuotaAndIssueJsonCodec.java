package io.sampo.http.json.response;

import com.fasterxml.jackson.core.JsonGenerator;
import io.sampo.cluster.api.json.ApiJson;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.cluster.api.upkeep.IssueReport;
import io.sampo.cluster.api.upkeep.IssueReport.Solution;
import io.sampo.cluster.api.upkeep.PeerUsage;
import io.sampo.cluster.api.upkeep.QuotaConfig;
import io.sampo.cluster.api.upkeep.QuotaStatus;
import io.sampo.cluster.api.validation.RequestValidationLimits;
import io.sampo.cluster.api.validation.ValidationRule;
import io.sampo.http.json.FieldValidationContext;
import io.sampo.http.json.Json;
import io.sampo.http.json.JsonObjectAccessor;
import io.sampo.http.json.JsonValueConverters;
import io.sampo.runtime.http.LenientUrlParser;
import io.sampo.storage.model.PeerId;
import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Reads and writes the JSON of the {@code /quotas} and {@code /issues} endpoints. */
public final class QuotaAndIssueJsonCodec {
  private record Quotas(QuotaConfig config, Usage usage, @Nullable Map<String, Usage> peers) {}

  private record Usage(
      @Nullable Boolean exceeded,
      @Nullable Integer residentMemoryPercent,
      @Nullable Integer diskUsagePercent) {}

  private QuotaAndIssueJsonCodec() {}

  /** Reads the cluster-wide quota configuration. */
  public static QuotaConfig quotas(Json json, FieldValidationContext at) {
    var fields = JsonObjectAccessor.of(json, "QuotaConfig");
    return new QuotaConfig(
        fields.or("enabled", JsonValueConverters::bool, false),
        percent(fields, "max_resident_memory_percent", at, RequestValidationLimits.PERCENT),
        percent(fields, "max_disk_usage_percent", at, RequestValidationLimits.PERCENT),
        percent(fields, "release_margin_percent", at, ValidationRule.atMost(100L)));
  }

  private static @Nullable Integer percent(
      JsonObjectAccessor fields,
      String name,
      FieldValidationContext at,
      ValidationRule<Long> rule) {
    var percent = fields.optional(name, JsonValueConverters::count, at, rule);
    return percent == null ? null : percent.intValue();
  }

  /** Writes the quota configuration and the current usage of this node and its peers. */
  public static void quotas(QuotaStatus status, Map<PeerId, PeerUsage> peers, JsonGenerator out)
      throws IOException {
    var own = new Usage(null, orNull(status.usage().memory()), orNull(status.usage().disk()));
    var byPeer = new LinkedHashMap<String, Usage>();
    peers.forEach((id, peer) ->
        byPeer.put(
            id.toString(),
            new Usage(peer.refusal() != null, peer.memoryPercent(), peer.diskPercent())));
    ApiJson.write(new Quotas(status.config(), own, byPeer.isEmpty() ? null : byPeer), out);
  }

  private static @Nullable Integer orNull(OptionalInt percent) {
    return percent.isPresent() ? percent.getAsInt() : null;
  }

  /** Writes the issues, each with a suggested solution. */
  public static void issues(List<Issue> issues, JsonGenerator out) throws IOException {
    ApiJson.write(
        new IssueReport.Listing(issues.stream().map(QuotaAndIssueJsonCodec::report).toList()), out);
  }

  private static IssueReport report(Issue issue) {
    return switch (issue) {
      case Issue.UnindexedField field -> unindexedField(field);
      case Issue.PeerFault fault -> peerFault(fault);
      case Issue.DivergedReplicas(var collection, var shard, var peer, var from, _) ->
          describe(
              issue,
              "DIFFERING_REPLICAS/%s.%d.%s".formatted(collection, shard, peer),
              "The replicas of shard %d of `%s` on peers %s and %s hold different points"
                  .formatted(shard, collection, from, peer),
              "They are made equal by their latest writes. If this stays, one is"
                  + " damaged: drop that replica, and copy the other");
      case Issue.UnopenableShard(var collection, var shard, var reason, var isBlocked, _) ->
          describe(
              issue,
              (isBlocked ? "SHARD_BLOCKED/" : "SHARD_SET_ASIDE/") + collection + "/" + shard,
              "Shard %s of `%s` does not serve on this peer: %s"
                  .formatted(shard, collection, reason),
              isBlocked
                  ? "Remove the cause. The node tries again at least every 30 seconds"
                  : "A shard with a healthy replica on another peer is recovered"
                      + " automatically. Otherwise remove the cause and restart the node,"
                      + " restore a snapshot, or run 'sampo salvage %s %s'"
                          .formatted(collection, shard));
      case Issue.DamagedFile(var file, var reason, _) ->
          describe(
              issue,
              "DAMAGED_FILE/" + file,
              "This peer has found damage: " + reason,
              "Check the disk. The repair is automatic, unless a shard stays set aside");
      case Issue.KeptFiles(var folder, var reason, _) ->
          describe(
              issue,
              "KEPT_FILES/" + folder,
              "This peer keeps %s: %s".formatted(folder, reason),
              "Start all peers, and remove the cause of any error. If the folder stays, follow the advice of 'sampo status'");
      case Issue.MissingPoints(var collection, var shard, var cause, _) ->
          describe(
              issue,
              "MISSING_POINTS/" + collection + "/" + shard,
              "Shard %s of `%s` may lack points, because %s".formatted(shard, collection, cause),
              "Write them again, or import them from a backup or a folder that 'sampo status' names. Then acknowledge this with DELETE /issues");
      case Issue.IncompleteRestore(var collection, var reason, _) ->
          describe(
              issue,
              "INCOMPLETE_RESTORE/" + collection,
              "A restore has left shards that answer 503: " + reason,
              "Until then, the collection cannot be backed up");
      case Issue.FailedIndex(var collection, var field, var reason, _) ->
          describe(
              issue,
              "FAILED_INDEX/" + collection + "/" + field,
              "Collection `%s` reads payloads instead of using an index: %s"
                  .formatted(collection, reason),
              "Restart the node with a larger heap, or delete this or another index");
      case Issue.IneffectiveSetting(var collection, var setting, _) ->
          describe(
              issue,
              "IGNORED_SETTING/" + collection + "/" + setting.key(),
              setting.description(),
              setting.remedy());
      case Issue.MisplacedShardKey(var collection, var key, var peers, _) ->
          describe(
              issue,
              "MISPLACED_SHARD_KEY/" + collection + "/" + key.shown(),
              "Shard key %s of `%s` has replicas outside its placement, on peers %s"
                  .formatted(key.shown(), collection, peers),
              "No listed peer could take them. Bring one back and follow GET /cluster/plan,"
                  + " drop those that are surplus, or use move_shard, which adds its target to the placement");
      case Issue.SmallShards(var collection, var shards, var points, var advised, _) ->
          describe(
              issue,
              "SMALL_SHARDS/" + collection,
              "Collection `%s` has about %d points in %d shards, and each search pays for every shard"
                  .formatted(collection, points, shards),
              ("Unless it will grow much, reshard it to a shard_number of %d, and"
                      + " raise replication_factor to spread searches over the peers")
                  .formatted(advised));
      case Issue.LinkedBackup(var backup, var reason, _) ->
          describe(
              issue,
              "LINKED_BACKUP/" + backup,
              "Backup %s shares files with live data, so damage to one affects both: %s"
                  .formatted(backup, reason),
              "Free space in snapshots_path, and the files are copied within a minute."
                  + " If one is damaged, take a new backup and delete this one");
      case Issue.DamagedVectors damaged -> damagedVectors(damaged);
      case Issue.IncompleteListener listener -> incompleteListener(listener);
      case Issue.LowRecall low -> lowRecall(low);
      case Issue.TooManyCollections(var collections, _) ->
          describe(
              issue,
              "TOO_MANY_COLLECTIONS/",
              "There are " + collections + " collections; each has its own segments and files",
              "Keep points of one kind in one collection, and tell them apart by an"
                  + " indexed field with is_tenant");
    };
  }

  /** Describes an issue whose solution is advice, not a request. */
  private static IssueReport describe(Issue issue, String id, String description, String advice) {
    return describe(issue, id, description, new Solution(advice, null));
  }

  private static IssueReport describe(
      Issue issue, String id, String description, Solution solution) {
    return new IssueReport(
        id,
        description,
        solution,
        null,
        null,
        null,
        null,
        null,
        issue.seen().toString(),
        issue.collection());
  }

  private static IssueReport peerFault(Issue.PeerFault issue) {
    var finding = issue.finding();
    var links =
        finding.links().stream()
            .map(link -> new IssueReport.Link(link.from().value(), link.to().value()));
    return new IssueReport(
        finding.id(),
        finding.description(),
        new Solution(finding.remedy(), null),
        finding.cause().name(),
        finding.cause().severity(),
        finding.peer().value(),
        issue.since().toString(),
        links.toList(),
        issue.seen().toString(),
        null);
  }

  private static IssueReport unindexedField(Issue.UnindexedField issue) {
    var field = issue.field();
    var path = LenientUrlParser.encodeSegment(issue.collection());
    var body =
        new TreeMap<>(
            Map.of("field_name", field.text(), "field_schema", ApiJson.nameOf(issue.type())));
    var action =
        new IssueReport.Action(
            "PUT",
            "/collections/" + path + "/index",
            Map.of("content-type", "application/json"),
            body);
    return describe(
        issue,
        "UNINDEXED_FIELD/" + issue.collection() + "/" + field,
        "Collection `%s` was slow to answer: a filter uses `%s`, which has no index for it"
            .formatted(issue.collection(), field),
        new Solution(
            null, new IssueReport.Immediate("Create a payload index for `" + field + "`", action)));
  }

  private static IssueReport incompleteListener(Issue.IncompleteListener issue) {
    var shards = issue.shards();
    return describe(
        issue,
        "INCOMPLETE_LISTENER/" + issue.collection() + "/" + issue.peer(),
        "Listener %s lacks %d of the shards of `%s`, starting with shard %s"
            .formatted(issue.peer(), shards.size(), issue.collection(), shards.getFirst()),
        "Its Dead replicas recover while it is up. Send replicate_shard for each"
            + " shard of which it has no replica");
  }

  private static IssueReport damagedVectors(Issue.DamagedVectors issue) {
    var repair = issue.repair();
    var remedy =
        switch (repair.outcome()) {
          case REPAIRED -> "Delete the vector again if you deleted it after its last update";
          case REMOVED -> "Write the vector of these points again, unless you had deleted it";
          case DOUBTFUL -> "Delete the vector again if you had deleted it";
          case NOT_FINITE -> "Write a finite vector, or delete these points";
        };
    return describe(
        issue,
        "DAMAGED_VECTORS/%s/%s/%s".formatted(issue.collection(), repair.vector(), repair.outcome()),
        "In collection `%s`, the vector `%s` of these points %s: %s%s"
            .formatted(
                issue.collection(),
                repair.vector(),
                repair.outcome().description(),
                repair.points(),
                issue.hasMorePoints() ? ", and more that the log names" : ""),
        remedy);
  }

  private static IssueReport lowRecall(Issue.LowRecall issue) {
    var report = issue.report();
    var kind = report.filtered() ? "filtered" : "unfiltered";
    var vector = report.vector().isEmpty() ? "" : ", vector `" + report.vector() + "`,";
    var remedy =
        report.target() == 0
            ? "Set `sampo_recall` in the collection's metadata, or raise `hnsw_ef`"
            : "Send no `hnsw_ef`, so that `sampo_recall` applies. If no beam reaches it, rescore quantized vectors with more oversampling, or raise `m`";
    return describe(
        issue,
        "LOW_RECALL/" + report.collection() + "/" + report.vector() + "/" + kind,
        "The %s searches of `%s`%s find %d %% of the nearest points"
            .formatted(kind, report.collection(), vector, Math.round(100 * report.recall())),
        remedy);
  }
}
