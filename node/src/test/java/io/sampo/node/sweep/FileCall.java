package io.sampo.node.sweep;

/**
 * A kind of call on files, with an error of Linux that says nothing about a file's content. {@code
 * failing-disk.c} lists the kinds in the same order.
 */
enum FileCall {
  OPEN(24), // EMFILE
  LIST(12), // ENOMEM
  STAT(13), // EACCES
  READ(12), // ENOMEM
  WRITE(28), // ENOSPC
  SYNC(122), // EDQUOT
  MAP(12), // ENOMEM
  RENAME(16), // EBUSY
  LINK(31), // EMLINK
  UNLINK(16), // EBUSY
  MKDIR(28), // ENOSPC
  TRUNCATE(1); // EPERM

  final int errorNumber;

  FileCall(int errorNumber) {
    this.errorNumber = errorNumber;
  }
}
