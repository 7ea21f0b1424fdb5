package io.sampo.manual;

import static java.util.stream.Collectors.joining;

import io.sampo.harness.Program;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.commons.io.function.Uncheck;
import org.commonmark.node.Code;
import org.commonmark.node.FencedCodeBlock;
import org.commonmark.node.Heading;
import org.commonmark.node.HtmlBlock;
import org.commonmark.node.Image;
import org.commonmark.node.Link;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.jspecify.annotations.Nullable;

/** A parsed Markdown file of this project. */
record Page(Path file, Node document) {
  static final Path ROOT = Path.of("..").toAbsolutePath().normalize();

  /** A code block, and the JSON or text block that directly follows it, if any. */
  record Example(String code, @Nullable String shownJson, @Nullable String shownText) {}

  static Page read(Path file) {
    return Uncheck.get(
        () -> new Page(file, Parser.builder().build().parse(Files.readString(file))));
  }

  /** Returns the files with this ending, outside of hidden directories and those of these names. */
  static List<Path> find(String ending, String... skipped) {
    var pruned = Stream.of(skipped).flatMap(name -> Stream.of("-o", "-name", name)).toList();
    var selection = List.of(")", "-prune", "-o", "-name", "*" + ending, "-print");
    return Program.of("find", ROOT, "-mindepth", 1, "(", "-name", ".*", pruned, selection)
        .apart()
        .run()
        .output()
        .lines()
        .map(Path::of)
        .toList();
  }

  /** Returns the destinations of all links and images. */
  List<String> links() {
    return Stream.concat(
            nodes(Link.class).map(Link::getDestination),
            nodes(Image.class).map(Image::getDestination))
        .toList();
  }

  /** Returns the anchors that GitHub derives from the headings. */
  Set<String> anchors() {
    var anchors = new HashSet<String>();
    for (var heading : nodes(Heading.class).toList()) {
      var title = subtree(heading).map(Page::literal).collect(joining()).toLowerCase(Locale.ROOT);
      var slug = title.replaceAll("[^\\p{L}\\p{N}_ -]", "").replace(' ', '-');
      var anchor = slug;
      for (int repeat = 1; !anchors.add(anchor); repeat++) {
        anchor = slug + "-" + repeat;
      }
    }
    return anchors;
  }

  /** Returns the blocks of one language, except those below a "not run" comment. */
  List<Example> examples(String language) {
    return nodes(FencedCodeBlock.class)
        .filter(block -> block.getInfo().equals(language) && !isExcluded(block))
        .map(block ->
            new Example(block.getLiteral(), following(block, "json"), following(block, "text")))
        .toList();
  }

  /** Returns the text of all blocks of one language. */
  List<String> blocks(String language) {
    return nodes(FencedCodeBlock.class)
        .filter(block -> block.getInfo().equals(language))
        .map(FencedCodeBlock::getLiteral)
        .toList();
  }

  private static boolean isExcluded(Node block) {
    return block.getPrevious() instanceof HtmlBlock comment
        && comment.getLiteral().startsWith("<!-- not run: ");
  }

  private static @Nullable String following(Node block, String language) {
    return block.getNext() instanceof FencedCodeBlock next && next.getInfo().equals(language)
        ? next.getLiteral()
        : null;
  }

  private <T extends Node> Stream<T> nodes(Class<T> type) {
    return subtree(document).filter(type::isInstance).map(type::cast);
  }

  private static Stream<Node> subtree(Node node) {
    var children = Stream.iterate(node.getFirstChild(), Objects::nonNull, Node::getNext);
    return Stream.concat(Stream.of(node), children.flatMap(Page::subtree));
  }

  private static String literal(Node node) {
    if (node instanceof Code code) {
      return code.getLiteral();
    }
    return node instanceof Text text ? text.getLiteral() : "";
  }
}
