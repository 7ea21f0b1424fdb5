package io.sampo.fault.operator;

import java.util.Locale;
import java.util.function.Consumer;

/** What an operator does to a healthy cluster, rightly or not. */
public enum Step implements RoundStep {
  COMMANDS(1, RandomCommands::onHealthyCluster),
  COMMANDS_WHILE_DOWN(2, RandomCommands::whilePeerIsDown),
  RESTART(1, FlagSteps::restart),
  LEAVE_REINIT(1, FlagSteps::leaveReinit),
  LEAVE_SNAPSHOT(1, FlagSteps::leaveSnapshot),
  START_STANDALONE(2, FlagSteps::startStandalone),
  MEET_STRANGER(1, FlagSteps::meetStranger),
  WIPE_VOLUME(3, VolumeSteps::wipe),
  CLONE_VOLUME(2, VolumeSteps::cloneVolume),
  REPEAT_PEER_ID(3, VolumeSteps::repeatPeerId),
  SWAP_VOLUMES(2, VolumeSteps::swap),
  TAKE_ADDRESS(2, AddressSteps::takeAddress),
  RENAME(1, AddressSteps::rename),
  GROW(1, MemberSteps::grow),
  SHRINK_TO_ONE(2, MemberSteps::shrinkToOne),
  REMOVE_BY_FORCE(3, MemberSteps::removeByForce),
  LOSE_MAJORITY(2, MemberSteps::loseMajority),
  LISTEN(2, CopySteps::listen),
  PLACE_KEY(2, CopySteps::placeKey),
  RESTORE_SNAPSHOTS(2, CopySteps::restoreSnapshots),
  ROLL_BACK_ONE(2, Rollback::ofOne),
  ROLL_BACK_SOME(3, Rollback::ofSome),
  ROLL_BACK_ALL(1, Rollback::ofAll),
  CRASH_LOOP(3, OutageSteps::crashInALoop),
  DELETE_WHILE_DOWN(3, OutageSteps::deleteWhileDown),
  REPLACE_PLACED_PEER(3, ReplacementSteps::replacePlacedPeer),
  REPLACE_LISTENER(2, ReplacementSteps::replaceListener);

  private final int minPeers;
  private final Consumer<Scene> action;

  Step(int minPeers, Consumer<Scene> action) {
    this.minPeers = minPeers;
    this.action = action;
  }

  @Override
  public int minPeers() {
    return minPeers;
  }

  @Override
  public void run(Scene scene) {
    action.accept(scene);
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
