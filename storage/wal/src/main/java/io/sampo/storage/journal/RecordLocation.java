package io.sampo.storage.journal;

/** The location of one WAL record, with offset and length in bytes. */
record RecordLocation(int segment, int offset, int length) {}
