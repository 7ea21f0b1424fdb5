package io.sampo.dashboard;

import io.sampo.contract.SampoProcess;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what the dashboard shows of a standby and of archives. */
@Tag("long")
class DashboardStandbyTest extends DashboardTestBase {
  @Test
  void showsLagAndArchivesAndALostSource() throws IOException {
    try (var source = SampoProcess.start(folder.resolve("source"));
        var standby =
            SampoProcess.start(
                folder.resolve("standby"),
                Map.of("QDRANT__REMOTES__EAST__URLS", source.url().toString()))) {
      source.call("PUT", "/collections/items", "{'vectors': {}}");
      source.call("PUT", "/collections/both", "{'vectors': {}}");
      standby.call("PUT", "/collections/both", "{'vectors': {}}");
      standby.call("PUT", "/standby", "{'remote': 'east'}");

      browser
          .open(standby.url(), "cluster")
          .shows("Standby of east", "following", "--export DIR --overwrite");
      browser.open(standby.url(), "health").shows("The standby differs from east in both");
      browser.open(standby.url(), "backups").shows("Archived changes", "current");
      source.kill();
      browser.open(standby.url(), "health").shows("east cannot be followed");
    }
  }
}
