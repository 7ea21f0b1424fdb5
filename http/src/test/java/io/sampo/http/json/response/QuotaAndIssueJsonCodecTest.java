package io.sampo.http.json.response;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import io.sampo.cluster.api.upkeep.Cause;
import io.sampo.cluster.api.upkeep.Finding;
import io.sampo.cluster.api.upkeep.Issue;
import io.sampo.storage.model.JsonPath;
import io.sampo.storage.model.PeerId;
import io.sampo.storage.schema.FieldSchema.FieldType;
import java.io.IOException;
import java.io.StringWriter;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class QuotaAndIssueJsonCodecTest {
  @Test
  void idsSeparateTheCollectionFromTheFieldOrShardWithASlash() throws IOException {
    var country = JsonPath.of("country");
    var text = new StringWriter();
    try (var out = new JsonFactory().createGenerator(text)) {
      QuotaAndIssueJsonCodec.issues(
          List.of(
              new Issue.UnindexedField("cities", country, FieldType.KEYWORD, Instant.EPOCH),
              new Issue.FailedIndex("cities", country, "too large", Instant.EPOCH),
              new Issue.PeerFault(
                  new Finding(
                      Cause.LINK_BLOCKED,
                      new PeerId(7),
                      List.of(new Finding.Link(new PeerId(5), new PeerId(7))),
                      "blocked",
                      "Open it"),
                  Instant.EPOCH,
                  Instant.EPOCH),
              new Issue.UnopenableShard("cities", 2, "torn", false, Instant.EPOCH),
              new Issue.UnopenableShard("towns", 1, "busy", true, Instant.EPOCH)),
          out);
    }
    assertThat(text.toString())
        .contains("\"id\":\"UNINDEXED_FIELD/cities/country\"")
        .contains("\"id\":\"FAILED_INDEX/cities/country\"", "too large")
        .contains(
            "\"id\":\"LINK_BLOCKED/7\"",
            "\"refactor\":\"Open it\"",
            "\"cause\":\"LINK_BLOCKED\",\"severity\":\"error\",\"peer_id\":7",
            "\"links\":[{\"from\":5,\"to\":7}]")
        .contains("\"id\":\"SHARD_SET_ASIDE/cities/2\"", "torn", "SHARD_BLOCKED/towns/1")
        .doesNotContain("salvage towns");
  }

  @Test
  void replicasThatDifferAreNamedWithWhatToDo() throws IOException {
    var text = new StringWriter();
    try (var out = new JsonFactory().createGenerator(text)) {
      QuotaAndIssueJsonCodec.issues(
          List.of(new Issue.DivergedReplicas("c", 3, new PeerId(7), new PeerId(5), Instant.EPOCH)),
          out);
    }
    assertThat(text.toString())
        .contains("\"id\":\"DIFFERING_REPLICAS/c.3.7\"")
        .contains("The replicas of shard 3 of `c` on peers 5 and 7 hold different points")
        .contains("\"solution\":{\"refactor\":\"")
        .contains("\"related_collection\":\"c\"");
  }
}
