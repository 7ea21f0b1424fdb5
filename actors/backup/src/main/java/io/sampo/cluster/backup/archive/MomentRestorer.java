package io.sampo.cluster.backup.archive;

import io.sampo.cluster.api.backup.ArchivesApi.Restored;
import io.sampo.cluster.api.moment.Moment;
import io.sampo.cluster.api.moment.MomentParser;
import io.sampo.cluster.backup.restore.RestorePlan;
import io.sampo.storage.model.RejectedException;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Finds the range that contains a requested moment, and has a peer whose store has that range
 * restore it.
 */
record MomentRestorer(ArchiveContext context, ArchiveLister lister, ArchiverClient client) {
  /** How long a restore waits until the writes up to its moment are archived. */
  private static final Duration FLUSH_TIMEOUT = Duration.ofSeconds(30);

  CompletionStage<Restored> restore(
      @Nullable String source, String at, String name, Consumer<String> warnings) {
    var moment = parseMoment(at);
    RestorePlan.requireNew(name, context.catalog().state());
    return context.async(() -> restore(source, moment, name, warnings));
  }

  /** Parses a request's moment. Returns empty if it asks for the latest one. */
  private OptionalLong parseMoment(String text) {
    var now = Instant.ofEpochMilli(context.nowMillis());
    return switch (MomentParser.parse(text, now, ZoneId.systemDefault())) {
      case Moment.Latest() -> OptionalLong.empty();
      case Moment.At(var time) -> OptionalLong.of(time.toEpochMilli());
      case Moment.Unconfirmed(var reason, var choices) ->
          throw RejectedException.badInput(
              "The time '%s' %s. Send the one that you mean: %s"
                  .formatted(
                      text,
                      reason,
                      choices.stream()
                          .map(Moment.Choice::label)
                          .collect(Collectors.joining(" or "))));
    };
  }

  private Restored restore(
      @Nullable String source, OptionalLong moment, String target, Consumer<String> warnings) {
    var all = lister.outline(lister.archiving(false));
    var name =
        source == null ? all.soleName(moment.orElse(Long.MAX_VALUE)) : resolve(source, moment, all);
    var own = all.only(name).collections();
    // Flush even if the store has the moment already. A copy of this cluster may have taken the
    // chain and stored it, and the flush makes the archiver notice that.
    for (var entry :
        own.stream().flatMap(collection -> context.archived(collection).stream()).toList()) {
      client.flush(entry, moment.orElse(0), FLUSH_TIMEOUT).join();
    }
    var index = lister.indexOf(own).only(name);
    index.damaged().forEach(collection -> client.inspect(collection).join());
    var candidates = moment.isPresent() ? index : index.lastEras();
    long atMillis = moment.orElseGet(candidates::latest);
    var range = candidates.at(atMillis);
    var request =
        new ArchiveCalls.RestoreMoment(range.collection(), range.chain(), atMillis, target);
    var response = context.peers().await(range.peer(), ArchiveCalls.RESTORE_MOMENT, request);
    response.texts().forEach(warnings);
    return new Restored(range.name(), Instant.ofEpochMilli(atMillis), target);
  }

  /**
   * Returns the collection that a name means. That is an alias's target, unless a deleted
   * collection had this name at the moment.
   */
  private String resolve(String name, OptionalLong moment, ArchiveIndex all) {
    var target = context.catalog().state().aliases().get(name);
    if (target == null) {
      return name;
    }
    boolean wasCollection =
        moment.isPresent()
            && all.covers(name, moment.getAsLong())
            && lister.indexOf(all.only(name).collections()).covers(name, moment.getAsLong());
    return wasCollection ? name : target;
  }
}
