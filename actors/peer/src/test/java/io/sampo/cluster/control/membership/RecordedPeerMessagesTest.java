package io.sampo.cluster.control.membership;

import io.sampo.cluster.control.catalog.CatalogCodec;
import io.sampo.cluster.control.membership.MembershipMessages.JoinReply;
import io.sampo.cluster.control.membership.MembershipMessages.JoinRequest;
import io.sampo.cluster.control.membership.MembershipMessages.StatusReport;
import io.sampo.cluster.control.membership.MembershipMessages.StatusRequest;
import io.sampo.cluster.recorded.GoldenFile;
import org.junit.jupiter.api.Test;

class RecordedPeerMessagesTest {
  private static <T> void check(String name, Class<T> type) {
    new GoldenFile<>(
            name, type, CatalogCodec.peerCodec(type)::write, CatalogCodec.peerCodec(type)::read)
        .check();
  }

  @Test
  void joinMessagesAreAsReleased() {
    check("join-request", JoinRequest.class);
    check("join-reply", JoinReply.class);
  }

  @Test
  void statusMessagesAreAsReleased() {
    check("status-question", StatusRequest.class);
    check("status-report", StatusReport.class);
  }
}
