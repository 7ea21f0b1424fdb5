package io.sampo.lifetime;

import io.sampo.harness.Dice;
import java.util.function.BiConsumer;

/**
 * What can happen to two sites. It hits all their lives at once. The rule is that every copy equals
 * the model, or its status says that it does not. Each step ends with a standby that follows.
 */
@SuppressWarnings("ImmutableEnumChecker") // the actions have no state
enum SiteStep {
  CUT_LINK(LinkSteps::cutLink),
  MOVED_ALIAS(LinkSteps::moveAliases),
  SWITCHOVER(LinkSteps::switchOver),
  FAILBACK(LinkSteps::promoteAndFailBack),
  OLD_VOLUME(DiskSteps::rollBack),
  CLONE(DiskSteps::startClone),
  DAMAGED_STORE(DiskSteps::damageStore),

  /** Comes last, because only the volume of a single peer is a whole site. */
  SECOND_PEER(LinkSteps::addPeers);

  final BiConsumer<Sites, Dice> action;

  SiteStep(BiConsumer<Sites, Dice> action) {
    this.action = action;
  }
}
