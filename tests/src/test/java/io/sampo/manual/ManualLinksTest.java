package io.sampo.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** Checks the relative links of all Markdown files. External links are not fetched. */
class ManualLinksTest {
  private static final Map<Path, Page> PAGES = new TreeMap<>();

  @BeforeAll
  static void readPages() {
    Page.find(".md", "target", "node_modules").forEach(file -> PAGES.put(file, Page.read(file)));
    assertThat(PAGES).containsKey(Page.ROOT.resolve("README.md"));
  }

  @Test
  void everyLinkAndAnchorExists() {
    var anchors = new HashMap<Path, Set<String>>();
    PAGES.forEach((file, page) -> anchors.put(file, page.anchors()));
    var broken = new ArrayList<String>();
    for (var page : PAGES.values()) {
      for (var link : relativeLinks(page)) {
        var target = target(page, link);
        boolean exists =
            link.getFragment() == null
                ? Files.exists(target)
                : anchors.getOrDefault(target, Set.of()).contains(link.getFragment());
        if (!exists || !target.startsWith(Page.ROOT)) {
          broken.add(Page.ROOT.relativize(page.file()) + ": " + link);
        }
      }
    }
    assertThat(broken).as("broken links").isEmpty();
  }

  @Test
  void readmeLeadsToEveryPage() {
    var unreached = new TreeMap<>(PAGES);
    var queue = new ArrayDeque<>(List.of(Page.ROOT.resolve("README.md")));
    while (!queue.isEmpty()) {
      var path = queue.remove();
      var page = unreached.remove(path);
      if (page != null) {
        relativeLinks(page).forEach(link -> queue.add(target(page, link)));
      }
      // A link to a directory leads to the pages in it.
      unreached.keySet().stream().filter(file -> path.equals(file.getParent())).forEach(queue::add);
    }
    assertThat(unreached.keySet()).noneMatch(file -> file.startsWith(Page.ROOT.resolve("docs")));
  }

  private static List<URI> relativeLinks(Page page) {
    return page.links().stream().map(URI::create).filter(link -> !link.isAbsolute()).toList();
  }

  private static Path target(Page page, URI link) {
    return link.getPath().isEmpty()
        ? page.file()
        : page.file().resolveSibling(link.getPath()).normalize();
  }
}
