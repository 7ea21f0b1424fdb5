package io.sampo.lifetime;

import java.util.function.BiConsumer;

/** What can happen to two sites. It hits all their lives at once. */
@SuppressWarnings("ImmutableEnumChecker") // the actions have no state
enum SiteStep {
  CUT_LINK(SiteSteps::cutLink),
  SWITCHOVER(SiteSteps::switchOver),
  FAILBACK(SiteSteps::promoteAndFailBack),
  OLD_VOLUME(SiteSteps::rollBack),
  CLONE(SiteSteps::startClone),
  DAMAGED_STORE(SiteSteps::damageStore);

  final BiConsumer<SiteSteps, Dice> action;

  SiteStep(BiConsumer<SiteSteps, Dice> action) {
    this.action = action;
  }
}
