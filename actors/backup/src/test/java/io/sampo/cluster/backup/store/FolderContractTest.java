package io.sampo.cluster.backup.store;

class FolderContractTest extends SnapshotStoreContract {
  @Override
  SnapshotStore openEmpty() {
    return new FolderSnapshotStore(folder.resolve("store"));
  }
}
