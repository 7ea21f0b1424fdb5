package io.sampo.storage.io;

/**
 * Mappings that have been {@linkplain Disk#detach detached} from their shard, so that they can end.
 */
public interface Mappings {
  Mappings NONE =
      new Mappings() {
        @Override
        public boolean exist() {
          return false;
        }

        @Override
        public void unmap() {}
      };

  /** Returns false once all have ended, which the garbage collector may also have caused. */
  boolean exist();

  /**
   * Ends the mappings, except those that a system call is using. Later reads of their memory throw
   * {@link IllegalStateException}. Briefly stops each thread, and may block on the disk.
   */
  void unmap();
}
