package io.sampo.fault.operator;

import io.sampo.fault.operator.ClusterCommand.Call;
import io.sampo.harness.Dice;
import io.sampo.harness.Layout;
import io.sampo.harness.Response;
import java.util.Arrays;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;

/** The steps that send every cluster command with random arguments. */
final class RandomCommands {
  /** Fewer, because each of them waits for its timeout. */
  private static final int COMMANDS_WITHOUT_MAJORITY = 10;

  private static final List<ClusterCommand> DECK =
      Arrays.stream(ClusterCommand.values())
          .flatMap(command -> Collections.nCopies(command.weight, command).stream())
          .toList();

  private final Scene scene;
  private final Optional<Long> down;
  private final List<Long> members;
  private boolean hasForced;

  private RandomCommands(Scene scene, Optional<Machine> down) {
    this.scene = scene;
    this.down = down.flatMap(Machine::id);
    this.members = scene.deployment().machines().stream().flatMap(it -> it.id().stream()).toList();
  }

  static void onHealthyCluster(Scene scene) {
    new RandomCommands(scene, Optional.empty()).send();
  }

  /** Sends them while a peer is down, which afterwards returns or is gone for good. */
  static void whilePeerIsDown(Scene scene) {
    var victim = scene.anyMachine();
    boolean hasMajority = scene.deployment().size() > 2;
    boolean isGone = scene.dice().oneIn(2) && hasMajority;
    scene.losses().expect(List.of(victim));
    scene.kill(victim);
    scene.check();
    var commands = new RandomCommands(scene, Optional.of(victim));
    commands.send();
    if (isGone || commands.hasForced) {
      scene.deployment().discard(victim);
    }
  }

  /** Sends the commands, and requires that whatever could be read before still can. */
  private void send() {
    var readable = EnumSet.noneOf(Target.class);
    scene.deployment().serving().forEach(it -> readable.addAll(scene.clients().readable(it)));
    int count = scene.deployment().hasMajority() ? DECK.size() : COMMANDS_WITHOUT_MAJORITY;
    for (var command : scene.dice().shuffled(DECK).subList(0, count)) {
      var dice = scene.dice().fork();
      var serving = scene.deployment().serving();
      if (!serving.isEmpty()) {
        send(command, dice.pick(serving), dice);
      }
    }
    scene.check();
    for (var target : readable) {
      Breach.UNAVAILABLE.unlessEventually(
          target + " could be read before the commands, and now cannot",
          () ->
              scene.deployment().serving().stream()
                  .anyMatch(it -> scene.clients().read(it, target)));
    }
  }

  private void send(ClusterCommand command, Machine asked, Dice dice) {
    var collection =
        command.concernsShardKeys() && !dice.oneIn(8)
            ? Target.REPLICATED_KEY.collection
            : dice.pick(Target.COLLECTIONS);
    var layout = Layout.read(asked, collection).orElse(new Layout(0, List.of(), List.of(), false));
    var shards = layout.replicas().stream().map(Layout.Replica::shard).distinct().sorted().toList();
    int shard = shards.isEmpty() || dice.oneIn(10) ? layout.shards() : dice.pick(shards);
    var call =
        command.draw(new CommandDraw(command, dice, collection, layout, shard, members, down));
    if (command.isPromotion() && down.isPresent()) {
      var clients = scene.clients();
      clients.update(_ -> {
        if (mayTakeEffect(asked, call)) {
          clients.forfeit(collection);
        }
      });
    } else if (mayTakeEffect(asked, call)) {
      hasForced |=
          down.filter(id -> call.target().matches(".*/" + id + "\\?.*force=true")).isPresent();
    }
  }

  /** Sends a command, and returns false if it was rejected. */
  private boolean mayTakeEffect(Machine asked, Call call) {
    if (call.method().isEmpty()) {
      var result = asked.cli(call.target());
      scene.deployment().note("%s on %s: %.300s", call, asked, result);
      return result.code() != 1 && result.code() != 2;
    }
    var outcome = asked.send(call.method(), call.target(), call.body());
    scene.deployment().note("%s on %s: %.300s", call, asked, outcome);
    return outcome.verdict() != Response.Verdict.REJECTED;
  }

  /** Deletes the shard keys that commands have created, and returns whether none was left. */
  static boolean deleteSpareKeys(Machine asked) {
    var path = Target.REPLICATED_KEY.path() + "/shards";
    var spare =
        asked.get(path).ifOk().stream()
            .flatMap(keys -> keys.findValues("key").stream())
            .filter(key -> CommandDraw.SPARE_KEYS.contains(key.toString()))
            .toList();
    spare.forEach(key -> asked.post(path + "/delete?timeout=2", "{'shard_key': " + key + "}"));
    return spare.isEmpty();
  }
}
