package io.sampo.cluster.api.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.core.JsonProcessingException;
import io.sampo.cluster.api.access.Permissions;
import io.sampo.cluster.api.access.Rights;
import io.sampo.cluster.api.backup.ArchivesApi;
import io.sampo.cluster.api.backup.BackupsApi;
import io.sampo.cluster.api.backup.RestoresApi;
import io.sampo.cluster.api.backup.ScheduleStatus;
import io.sampo.cluster.api.backup.ShardManifest;
import io.sampo.cluster.api.backup.SnapshotEntry;
import io.sampo.cluster.api.cluster.BalanceReport;
import io.sampo.cluster.api.cluster.CollectionClusterInfo;
import io.sampo.cluster.api.cluster.RaftSendFailureStats;
import io.sampo.cluster.api.cluster.ReplicaPromotionApi;
import io.sampo.cluster.api.cluster.ReshardingInfo;
import io.sampo.cluster.api.cluster.SalvageApi;
import io.sampo.cluster.api.cluster.TransferInfo;
import io.sampo.cluster.api.cluster.TransferProgress;
import io.sampo.cluster.api.collections.Alias;
import io.sampo.cluster.api.collections.DeletionsApi;
import io.sampo.cluster.api.monitoring.ClusterEvent;
import io.sampo.cluster.api.monitoring.ClusterOverview;
import io.sampo.cluster.api.monitoring.CollectionOverview;
import io.sampo.cluster.api.monitoring.CollectionOverview.Progress;
import io.sampo.cluster.api.monitoring.RequestRates;
import io.sampo.cluster.api.monitoring.UnusedData;
import io.sampo.cluster.api.points.InferenceApi;
import io.sampo.cluster.api.points.ModelShape;
import io.sampo.cluster.api.standby.StandbyApi;
import io.sampo.cluster.api.standby.StandbyStatus;
import io.sampo.cluster.api.upkeep.RecallReport;
import io.sampo.runtime.JsonMappers;
import io.sampo.shard.model.ReplicaState;
import io.sampo.storage.model.CollectionInfo;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.model.RejectedException;
import io.sampo.storage.model.Rejection;
import io.sampo.storage.model.ShardKey;
import io.sampo.storage.payload.Payloads;
import io.sampo.transfer.model.TransferMethod;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDateTime;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** Holds the responses to the JSON that released clients read. Its quotes are single here. */
class ApiJsonTest {
  private static final UUID ID = new UUID(0, 1);
  private static final String ID_TEXT = "'00000000-0000-0000-0000-000000000001'";
  private static final Instant TIME = Instant.parse("2026-01-02T03:04:05.678Z");
  private static final String TIME_TEXT = "'2026-01-02T03:04:05.678Z'";

  @Test
  void bindsArchives() throws IOException {
    assertBinds(
        new ArchivesApi.Archive(
            ID, "c", true, 60, List.of(new ArchivesApi.Range(Instant.EPOCH, TIME, null))),
        "{'id':%s,'collection':'c','active':true,'retain_sec':60,'ranges':[{'from':'1970-01-01T00:00:00Z','to':%s}]}"
            .formatted(ID_TEXT, TIME_TEXT));
    assertBinds(
        new ArchivesApi.Status("c", 7L, 2.0, false, "full", "lost", 0),
        "{'collection':'c','peer_id':7,'age_sec':2.0,'overdue':false,'error':'full','damage':'lost'}");
    assertBinds(
        new ArchivesApi.Restored("c", TIME, "r"),
        "{'collection':'c','at':%s,'as':'r'}".formatted(TIME_TEXT));
  }

  @Test
  void bindsBackupsAndSchedules() throws IOException {
    assertBinds(
        new BackupsApi.Backup(
            "b", "2026-01-02T03:04:00", List.of("c"), 9, 4, "daily", ID, TIME, TIME),
        "{'name':'b','creation_time':'2026-01-02T03:04:00','collections':['c'],'size':9,'added':4,'schedule':'daily','archive':%s,'started_at':%s,'captured_at':%s}"
            .formatted(ID_TEXT, TIME_TEXT, TIME_TEXT));
    assertBinds(new BackupsApi.Verification(1, 2, 3), "{'shards':1,'files':2,'size':3}");
    assertBinds(
        new ScheduleStatus(
            "s", List.of(), 60, 1, 7, true, Instant.EPOCH, 5, false, "b", TIME, null),
        "{'name':'s','collections':[],'interval_sec':60,'offset_sec':1,'keep_last':7,'verify':true,'next_run_at':'1970-01-01T00:00:00Z','age_sec':5,'overdue':false,'last_backup':'b','last_success_at':%s}"
            .formatted(TIME_TEXT));
    assertBinds(
        new ShardManifest(Set.of("f"), null, "d"), "{'files':['f'],'indexes':null,'data':'d'}");
  }

  @Test
  void bindsRestoresAndReplicas() throws IOException {
    assertBinds(
        new DeletionsApi.Deleted(9, "c", new ShardKey.Name("a"), TIME, TIME),
        "{'id':9,'collection':'c','shard_key':'a','deleted_at':%s,'expires_at':%1$s}"
            .formatted(TIME_TEXT));
    assertBinds(
        new RestoresApi.Status(
            ID, "r", "archive", TIME, "c", "replaying", 1, 2, 0, 1, 7, true, "slow", List.of(3)),
        "{'id':%s,'collection':'r','source':'archive','at':%s,'name':'c','stage':'replaying','shards_done':1,'shards_total':2,'collections_done':0,'collections_total':1,'peer_id':7,'creates_collection':true,'error':'slow','missing_shards':[3]}"
            .formatted(ID_TEXT, TIME_TEXT));
    assertBinds(
        new SalvageApi.SalvageReport(1, 5, 1, List.of(7), 0L, 0, List.of(), null, "/s/x"),
        "{'peer_id':1,'points':5,'lost_points':1,'lost_ids':[7],'unnamed_points':0,'uncertain_points':0,'uncertain_ids':[],'kept_in':'/s/x'}");
    assertBinds(
        new ReplicaPromotionApi.Replicas(
            List.of(
                new ReplicaPromotionApi.Replica(1, "Dead", false, "open", null, 5L, TIME, 0L),
                new ReplicaPromotionApi.Replica(
                    2, "Active", true, "down", null, null, null, null))),
        "{'replicas':[{'peer_id':1,'state':'Dead','in_sync':false,'status':'open','points_count':5,'last_write':%s,'operations_behind':0},{'peer_id':2,'state':'Active','in_sync':true,'status':'down'}]}"
            .formatted(TIME_TEXT));
  }

  @Test
  void bindsStandbys() throws IOException {
    assertThat(
            write(
                new StandbyStatus(
                    "primary", null, false, null, null, List.of(), null, List.of(), List.of())))
        .isEqualTo("{'role':'primary','switching':false,'collections':[]}");
    assertBinds(
        new StandbyStatus(
            "standby",
            "east",
            true,
            7L,
            "down",
            List.of(
                new StandbyStatus.Copy(
                    "c", "diverged", 1.5, 3, null, new StandbyStatus.Unsent(null))),
            List.of(new StandbyStatus.Difference("alias", "a", "gone", null)),
            List.of("c"),
            List.of("d")),
        "{'role':'standby','remote':'east','switching':true,'peer_id':7,'error':'down','collections':[{'name':'c','state':'diverged','lag_sec':1.5,'copied_points':3,'unsent':{}}],'differences':[{'kind':'alias','name':'a','description':'gone'}],'selected':['c'],'own_collections':['d']}");
    assertBinds(
        new StandbyApi.Comparison(false, 1, "a", 2, "b"),
        "{'equal':false,'points_count':1,'digest':'a','source_points_count':2,'source_digest':'b'}");
  }

  @Test
  void bindsThePeersOfTheOverview() throws IOException {
    var resources = new ClusterOverview.Resources(2, 0.5, 1, 2, 3, 4, 5, 6, 7, 8);
    var peer =
        new ClusterOverview.Peer(
            7,
            null,
            null,
            null,
            true,
            false,
            true,
            false,
            true,
            3L,
            null,
            false,
            resources,
            List.of(new UnusedData(UnusedData.DROPPED, "/s/0", "c", 0)),
            List.of(new ClusterOverview.Damage("torn", "c", 0)));
    assertBinds(
        new ClusterOverview(
            7,
            true,
            null,
            null,
            List.of(),
            List.of(),
            new ClusterOverview.Removal(List.of("http://b"))),
        "{'peer_id':7,'distributed':true,'leader':null,'coordinator':null,'peers':[],'collections':[],'removed':{'remaining_peers':['http://b']}}");
    assertBinds(
        new ClusterOverview(7, false, null, null, List.of(peer), List.of(), null),
        "{'peer_id':7,'distributed':false,'leader':null,'coordinator':null,'peers':[{'peer_id':7,'uri':null,'version':null,'zone':null,'up':true,'ready':false,'voter':true,'draining':false,'listener':true,'lag_operations':3,'read_latency_sec':null,'slow':false,'resources':{'cpus':2,'cpu_load':0.5,'disk_used_bytes':1,'disk_total_bytes':2,'memory_used_bytes':3,'memory_total_bytes':4,'heap_used_bytes':5,'heap_max_bytes':6,'requests_per_sec':7.0,'uptime_sec':8},'unused_data':[{'kind':'dropped','path':'/s/0','collection':'c','shard_id':0}],'damage':[{'reason':'torn','collection':'c','shard_id':0}]}],'collections':[]}");
  }

  @Test
  void bindsTheCollectionsOfTheOverview() throws IOException {
    var replica = new CollectionOverview.Replica(7, "Active", null, null, true, 0, null);
    var transfer =
        new CollectionOverview.Transfer(
            new TransferInfo(0, 1, null, 7, 8, true, TransferMethod.WAL_DELTA),
            TransferProgress.Stage.SYNCING,
            new Progress(1.5, CollectionOverview.Unit.BYTES, 1L, 2L, 1.5));
    var resharding =
        new CollectionOverview.Resharding(
            new ReshardingInfo(ID, ReshardingInfo.Direction.UP, 2, 7, null, List.of(2, 3)),
            "HandingOver",
            new Progress(0, null, null, null, null));
    assertBinds(
        new CollectionOverview(
            "c",
            List.of("a"),
            CollectionInfo.Status.GREY,
            1,
            2,
            3,
            List.of(
                new CollectionOverview.Shard(0, new ShardKey.Num(-1), List.of(replica)),
                new CollectionOverview.Shard(1, new ShardKey.Name("1"), List.of()),
                new CollectionOverview.Shard(2, null, List.of())),
            List.of(transfer),
            resharding),
        "{'name':'c','aliases':['a'],'status':'grey','points_count':1,'size_bytes':2,'replication_factor':3,'shards':["
            + "{'shard_id':0,'shard_key':18446744073709551615,'replicas':[{'peer_id':7,'state':'Active','points_count':null,'size_bytes':null,'closed':true}]},"
            + "{'shard_id':1,'shard_key':'1','replicas':[]},{'shard_id':2,'shard_key':null,'replicas':[]}],"
            + "'transfers':[{'shard_id':1,'from':7,'to':8,'sync':true,'method':'wal_delta','stage':'syncing','progress':{'elapsed_sec':1.5,'unit':'bytes','done':1,'total':2,'eta_sec':1.5}}],"
            + "'resharding':{'uuid':"
            + ID_TEXT
            + ",'direction':'up','shard_id':2,'peer_id':7,'shard_key':null,'shard_ids':[2,3],'stage':'HandingOver',"
            + "'progress':{'elapsed_sec':0.0,'unit':null,'done':null,'total':null,'eta_sec':null}}}");
  }

  @Test
  void writesEventsRatesAndRecall() throws IOException {
    var change =
        new ClusterEvent.Change(
            ClusterEvent.Kind.PEER_DOWN, ClusterEvent.Severity.WARNING, "m", null, null, 7L);
    assertThat(write(new ClusterEvent(1, TIME, change)))
        .isEqualTo(
            "{'id':1,'time':%s,'kind':'peer_down','severity':'warning','message':'m','collection':null,'shard_id':null,'peer_id':7}"
                .formatted(TIME_TEXT));
    var rate = new RequestRates.Rate(0.2, 0, 0.1f, null);
    var rateText = "{'per_sec':0.2,'errors_per_sec':0.0,'p50_ms':0.1,'p99_ms':null}";
    assertThat(
            write(
                new RequestRates(
                    5, List.of(7L), List.of(new RequestRates.Sample(TIME, rate, rate, rate)))))
        .isEqualTo(
            "{'interval_sec':5,'missing_peers':[7],'samples':[{'time':%s,'read':%s,'write':%s,'other':%s}]}"
                .formatted(TIME_TEXT, rateText, rateText, rateText));
    assertThat(
            write(
                new RecallReport(
                    "c",
                    "v",
                    true,
                    0.987654,
                    0.012345,
                    50,
                    0.9,
                    List.of(new RecallReport.Beam(20, 64)),
                    false)))
        .isEqualTo(
            "{'vector':'v','filtered':true,'recall':0.9877,'standard_error':0.0123,'samples':50,'beams':[{'max_limit':20,'hnsw_ef':64}]}");
  }

  @Test
  void writesSnapshotsAliasesAndShardsAsQdrantDoes() throws IOException {
    var snapshot = new SnapshotEntry("s", LocalDateTime.of(2026, 1, 2, 3, 4), 9, null);
    assertThat(write(snapshot))
        .isEqualTo("{'name':'s','creation_time':'2026-01-02T03:04:00','size':9}");
    assertThat(write(snapshot.omitting(List.of(new SnapshotEntry.OmittedShard("c", 1)))))
        .endsWith(",'omitted_shards':[{'collection':'c','shard_id':1}]}");
    assertThat(write(new Alias("a", "c"))).isEqualTo("{'alias_name':'a','collection_name':'c'}");
    assertThat(write(new CollectionClusterInfo.LocalShard(1, null, 5, ReplicaState.ACTIVE_READ)))
        .isEqualTo("{'shard_id':1,'points_count':5,'state':'ActiveRead'}");
    assertThat(
            write(
                new CollectionClusterInfo.RemoteShard(
                    1, new ShardKey.Name("k"), new PeerId(7), ReplicaState.DEAD)))
        .isEqualTo("{'shard_id':1,'shard_key':'k','peer_id':7,'state':'Dead'}");
    assertThat(write(new RaftSendFailureStats(2, "down", TIME)))
        .isEqualTo(
            "{'count':2,'latest_error':'down','latest_error_timestamp':%s}".formatted(TIME_TEXT));
  }

  @Test
  void bindsPermissionsAndModels() throws IOException {
    assertThat(write(Permissions.of(Rights.ALL, false)))
        .isEqualTo("{'auth_required':false,'global':'m','collections':{}}");
    var tenant =
        new Rights.PerCollection(
            Map.of("myDocs", Rights.Level.POINTS, "all", Rights.Level.READ),
            Map.of("myDocs", Set.of(new ShardKey.Num(1))));
    assertThat(write(Permissions.of(tenant, true)))
        .isEqualTo(
            "{'auth_required':true,'global':null,'collections':{'all':'r','myDocs':'krw'},'shard_keys':{'myDocs':[1]}}");
    assertBinds(
        new InferenceApi.Models(List.of("a/b"), List.of(), true),
        "{'embedding':['a/b'],'reranking':[],'inference_service':true}");
    assertBinds(new ModelShape("sparse", null), "{'type':'sparse','size':null}");
  }

  @Test
  void readsTheResponsesOfOtherReleases() throws IOException {
    assertThat(read("{'auto': 'sometimes', 'future': {'a': 1}}", BalanceReport.class))
        .extracting(BalanceReport::auto, BalanceReport::steps, BalanceReport::draining)
        .containsExactly(null, List.of(), List.of());
    assertThat(
            read("{'remote': 'east', 'collections': [{'state': 'napping'}]}", StandbyStatus.class)
                .collections())
        .extracting(StandbyStatus.Copy::state)
        .containsExactly("napping");
  }

  @Test
  void rejectsAResponseOfAnotherShape() {
    for (var json : List.of("true", "null", "[]", "{'at': 'yesterday'}")) {
      assertThatThrownBy(() -> read(json, ArchivesApi.Restored.class))
          .isInstanceOf(JsonProcessingException.class);
    }
  }

  @Test
  void passesOnARejectionOfTheOutput() throws IOException {
    var rejected = new RejectedException(new Rejection.Overloaded("no memory"));
    var out =
        Payloads.JSON.createGenerator(
            new OutputStream() {
              @Override
              public void write(int value) {
                throw rejected;
              }
            });
    var large = new ModelShape("x".repeat(100_000), null);
    assertThatThrownBy(() -> ApiJson.write(large, out)).isSameAs(rejected);
  }

  private static void assertBinds(Record value, String json) throws IOException {
    assertThat(write(value)).isEqualTo(json);
    assertThat(read(json, value.getClass())).isEqualTo(value);
  }

  private static String write(Record value) throws IOException {
    var bytes = new ByteArrayOutputStream();
    try (var out = Payloads.JSON.createGenerator(bytes)) {
      ApiJson.write(value, out);
    }
    return bytes.toString(StandardCharsets.UTF_8).replace('"', '\'');
  }

  private static <T> T read(String json, Class<T> type) throws IOException {
    return ApiJson.read(JsonMappers.PLAIN.readTree(json.replace('\'', '"')), type);
  }
}
