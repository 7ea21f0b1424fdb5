package io.sampo.node.cli.rows;

import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Compares the names of numbered files. */
final class FileOrder {
  /** Puts part-2 before part-10. */
  static final Comparator<String> NATURAL = FileOrder::compare;

  private static final Pattern RUN = Pattern.compile("\\d+|\\D");

  private FileOrder() {}

  private static int compare(String left, String right) {
    var ours = RUN.matcher(left);
    var theirs = RUN.matcher(right);
    while (ours.find() && theirs.find()) {
      int order =
          isNumber(ours.group()) && isNumber(theirs.group())
              ? new BigInteger(ours.group()).compareTo(new BigInteger(theirs.group()))
              : ours.group().compareTo(theirs.group());
      if (order != 0) {
        return order;
      }
    }
    return left.compareTo(right);
  }

  private static boolean isNumber(String run) {
    return run.charAt(0) >= '0' && run.charAt(0) <= '9';
  }

  /** Returns true if a wildcard has put numbered files out of order, in any locale. */
  static boolean isFromWildcard(List<String> names) {
    return names.stream().map(name -> name.replaceAll("\\d+", "0")).distinct().count() == 1
        && !isSorted(names, NATURAL)
        && (isSorted(names, Comparator.naturalOrder())
            || isSorted(names, Comparator.comparing(name -> name.replaceAll("[\\W_]", ""))));
  }

  private static boolean isSorted(List<String> names, Comparator<String> order) {
    return names.equals(names.stream().sorted(order).toList());
  }

  /** Returns a name without its folder and endings. */
  static String stem(String name) {
    return name.substring(name.lastIndexOf('/') + 1).replaceFirst("(\\.[a-zA-Z]\\w*)+$", "");
  }

  /** Returns the numbers in a name's stem, without leading zeros. */
  static String numbers(String name) {
    return RUN.matcher(stem(name))
        .results()
        .map(MatchResult::group)
        .filter(FileOrder::isNumber)
        .map(BigInteger::new)
        .toList()
        .toString();
  }
}
