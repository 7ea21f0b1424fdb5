package io.sampo.node.sweep;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;

/** What a failing disk does to a file. */
enum Fault {
  FLIPPED,
  ZEROED,
  SHORTENED,
  MISSING,
  UNREADABLE;

  static final int SECTOR_BYTES = 512;

  /** Where a fault hits a file's content, which excludes the zeros at its end. */
  enum Place {
    START,
    MIDDLE,
    END;

    long offset(Path file) throws IOException {
      long last = Math.max(0, Folders.content(file).length - 1);
      return switch (this) {
        case START -> 0;
        case MIDDLE -> last / 2;
        case END -> last;
      };
    }

    /** Returns the place for a second replica. */
    Place opposite() {
      return this == END ? START : END;
    }
  }

  /** Returns the places at which the fault has different effects on a file. */
  List<Place> places(FileKind.Size size) {
    if (size == FileKind.Size.EMPTY && this != MISSING) {
      return List.of();
    }
    return switch (this) {
      case FLIPPED, SHORTENED -> List.of(Place.values());
      case ZEROED, UNREADABLE ->
          size == FileKind.Size.SECTOR ? List.of(Place.START) : List.of(Place.values());
      case MISSING -> List.of(Place.START);
    };
  }

  /** Returns true if the fault leaves all but one page intact. */
  boolean isLocal() {
    return this != SHORTENED && this != MISSING;
  }

  /** Damages a file in place, and adds what must run after the round to {@code cleanup}. */
  void inject(Path file, Place place, Collection<Runnable> cleanup) throws IOException {
    long offset = place.offset(file);
    try (var open = new RandomAccessFile(file.toFile(), "rw")) {
      switch (this) {
        case FLIPPED -> {
          open.seek(offset);
          int old = open.read();
          open.seek(offset);
          open.write(old ^ 1);
        }
        case ZEROED -> {
          open.seek(offset - offset % SECTOR_BYTES);
          open.write(new byte[(int) Math.min(SECTOR_BYTES, open.length() - open.getFilePointer())]);
        }
        case SHORTENED -> open.setLength(offset);
        case MISSING -> Files.delete(file);
        case UNREADABLE -> cleanup.add(FailingDisk.breakPage(file, offset));
      }
    }
  }
}
