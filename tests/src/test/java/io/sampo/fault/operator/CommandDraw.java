package io.sampo.fault.operator;

import io.sampo.fault.operator.ClusterCommand.Call;
import io.sampo.harness.Dice;
import io.sampo.harness.Layout;
import java.util.List;
import java.util.Optional;

/**
 * Draws the arguments of one command. They mostly name things that exist, with a liking for the
 * peer that is down, and take no care to make sense.
 *
 * @param members the ids of the peers
 * @param down the id of the member that is down, which alone may be removed by force
 */
record CommandDraw(
    ClusterCommand command,
    Dice dice,
    String collection,
    Layout layout,
    int shard,
    List<Long> members,
    Optional<Long> down) {

  /** The shard keys that commands create and delete. Clients use none of them. */
  static final List<String> SPARE_KEYS = List.of("\"spare\"", "7");

  private static final List<String> ALL_KEYS = List.of("\"north\"", "\"south\"", "\"spare\"", "7");
  private static final List<String> METHODS = List.of("snapshot", "stream_records", "wal_delta");
  private static final long UNKNOWN_PEER = 404_404;
  private static final int MAX_SHARDS = 4;

  /** Makes a transfer to its own source rare, without ruling it out. */
  private static final int REDRAWS = 2;

  private static final String TIMEOUT = "timeout=2";

  long peer() {
    return dice.oneIn(10) ? UNKNOWN_PEER : dice.pick(members);
  }

  /** Returns a peer that probably has a replica of the shard. */
  long holder() {
    var holders = layout.ofShard(shard);
    // The order of the members is the same in every run, unlike that of their ids.
    var ids =
        members.stream().filter(id -> holders.stream().anyMatch(it -> it.peer() == id)).toList();
    return ids.isEmpty() || dice.oneIn(6) ? peer() : dice.pick(ids);
  }

  String replica() {
    return "'shard_id': %d, 'peer_id': %d".formatted(shard, holder());
  }

  /** Draws a transfer, which is a running one if there is any and {@code running} is set. */
  String transfer(boolean running) {
    var method = ", 'method': '%s'".formatted(dice.pick(METHODS));
    var route = "'shard_id': %s, 'from_peer_id': %s, 'to_peer_id': %s";
    if (running && !layout.transfers().isEmpty()) {
      var one = dice.pick(layout.transfers());
      return route.formatted(one.path("shard_id"), one.path("from"), one.path("to")) + method;
    }
    long from = down.filter(_ -> dice.oneIn(3)).orElseGet(this::holder);
    long to = dice.oneIn(3) ? holder() : peer();
    for (int i = 0; i < REDRAWS && to == from; i++) {
      to = peer();
    }
    return route.formatted(shard, from, to) + method;
  }

  String spareKey() {
    return "'shard_key': " + dice.pick(SPARE_KEYS);
  }

  String newKey() {
    return "'shard_key': %s, 'shards_number': %d, 'replication_factor': %d"
            .formatted(dice.pick(ALL_KEYS), dice.between(1, 2), dice.between(1, 2))
        + sometimes(", 'placement': [" + peer() + "]")
        + sometimes(", 'initial_state': 'Partial'");
  }

  String twoKeys() {
    return "'from_shard_key': %s, 'to_shard_key': %s"
        .formatted(dice.pick(ALL_KEYS), dice.pick(ALL_KEYS));
  }

  String resharding() {
    return dice.pick(
            List.of(
                "'direction': 'up'",
                "'direction': 'down'",
                "'shard_number': " + dice.between(0, MAX_SHARDS)))
        + sometimes(", 'peer_id': " + peer())
        + (isKeyed() ? ", 'shard_key': " + dice.pick(ALL_KEYS) : "");
  }

  String balanceMode() {
    return "'auto': " + dice.pick(List.of("\"on\"", "\"off\"", "\"plan\"", "null"));
  }

  Call removal() {
    long peer = down.filter(_ -> dice.oneIn(2)).orElseGet(this::peer);
    // Without a third peer, the removal could take effect only after the second has returned.
    boolean mayForce =
        peer == UNKNOWN_PEER || (down.equals(Optional.of(peer)) && members.size() > 2);
    var call = route("", peer);
    return new Call(
        call.method(),
        call.target() + sometimes("&drain=true") + (mayForce ? sometimes("&force=true") : ""),
        "");
  }

  String drain() {
    return peer() + (dice.oneIn(3) ? " --cancel" : " --no-wait --yes");
  }

  String reshard() {
    return dice.oneIn(4)
        ? collection + " --abort --timeout 2s"
        : "%s --shards %d --timeout 2s".formatted(collection, dice.between(1, MAX_SHARDS))
            + (isKeyed() ? " --shard-key " + dice.pick(List.of("north", "south")) : "");
  }

  String promotion() {
    return "%s %d --yes".formatted(collection, shard) + sometimes(" --peer " + holder());
  }

  /** Only a dry run, because a real one may give up a shard that its peer could get back. */
  String salvage() {
    return "%s %d --dry-run".formatted(collection, shard);
  }

  Call operation(String members) {
    return new Call(
        "POST",
        Layout.path(collection) + "?" + TIMEOUT,
        "{'%s': {%s}}".formatted(command.text, members));
  }

  Call onCollection(String members) {
    return route(members, collection);
  }

  Call onShard(String members) {
    return route(members, collection, shard);
  }

  /** Fills the variables of the command's route. */
  Call route(String members, Object... variables) {
    var words = command.text.replace("{}", "%s").formatted(variables).split(" ");
    return new Call(words[0], words[1] + "?" + TIMEOUT, "{" + members + "}");
  }

  Call cli(String arguments) {
    return new Call("", command.text.replace("sampo ", "") + " " + arguments, "");
  }

  private boolean isKeyed() {
    return collection.equals(Target.REPLICATED_KEY.collection);
  }

  private String sometimes(String text) {
    return dice.oneIn(3) ? text : "";
  }
}
