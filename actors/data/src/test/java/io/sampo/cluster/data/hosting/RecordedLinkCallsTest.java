package io.sampo.cluster.data.hosting;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.sampo.cluster.wire.PeerCodec;
import io.sampo.cluster.wire.PeerProtocolVersions;
import io.sampo.shard.model.ReplicaId;
import io.sampo.storage.model.ShardId;
import io.sampo.storage.shard.LinkLender;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Test;

/** The messages about links as release 0.7.0 sends them. {@code LinkBorrowerTest} has the page. */
class RecordedLinkCallsTest {
  private static final ReplicaId ID = new ReplicaId(new UUID(1, 2), new ShardId(3));
  private static final String ID_JSON =
      "{'collection':'00000000-0000-0001-0000-000000000002','shard':{'value':3}}";

  @Test
  void everyMessageIsReadAndWrittenAsRecorded() {
    var inquiry = new LinkLender.Inquiry("image", 16, 100, false, List.of("7"), true);
    assertRecorded(
        PeerLinkLenders.OFFER.request(),
        new PeerLinkLenders.OfferRequest(ID, inquiry),
        "{'id':"
            + ID_JSON
            + ",'inquiry':{'vector':'image','m':16,'ef':100,'pointByPoint':false,'ids':['7'],"
            + "'waits':true}}");
    assertRecorded(
        PeerLinkLenders.OFFER.response(),
        new LinkLender.Offer(4, 5000, 0.5, 60, 2, true),
        "{'segment':4,'rows':5000,'recall':0.5,'linked':60,'pending':2,'hasBegun':true}");
    assertRecorded(
        PeerLinkLenders.PAGE.request(),
        new PeerLinkLenders.PageRequest(ID, new LinkLender.Page("image", 4, 9)),
        "{'id':" + ID_JSON + ",'page':{'vector':'image','segment':4,'first':9}}");
  }

  @Test
  void noneIsSentToAPeerOfRelease06() {
    assertThat(List.of(PeerLinkLenders.OFFER, PeerLinkLenders.PAGE))
        .allMatch(call -> call.sinceProtocol() > PeerProtocolVersions.RELEASE_0_6);
  }

  private static <T> void assertRecorded(PeerCodec<T> codec, T message, String recorded) {
    var json = recorded.replace('\'', '"');
    assertThat(new String(codec.write(message), UTF_8)).isEqualTo(json);
    assertThat(codec.read(json.getBytes(UTF_8))).isEqualTo(message);
  }
}
