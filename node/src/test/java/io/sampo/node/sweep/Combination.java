package io.sampo.node.sweep;

import java.util.List;
import java.util.Locale;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One case of the sweep. Its name and a seed determine all that it does. */
sealed interface Combination permits Damage, Outage, PowerCut, RepairCut {
  String name();

  static List<Combination> all() {
    return Stream.of(PowerCut.all(), RepairCut.all(), Outage.all(), Damage.all())
        .<Combination>flatMap(List::stream)
        .toList();
  }

  static String nameOf(Enum<?>... parts) {
    return Stream.of(parts)
        .map(part -> part.name().toLowerCase(Locale.ROOT))
        .collect(Collectors.joining("/"));
  }

  default Random random(long seed) {
    return new Random(new Random(name().hashCode() * 31L + seed).nextLong());
  }
}
