// The preloaded library of FailingDisk.java, for 64-bit Linux.
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#define PAGE getpagesize()
#define MAX_PAGES 1024
#define CURRENT_OFFSET (-1)

// An unreadable page. Its file stays open, so that no other file gets the inode.
struct page { int file; dev_t device; ino_t inode; off_t offset; _Atomic int bad; };
struct mapping { char *start, *end, mode[5], path[PATH_MAX]; off_t offset; dev_t device; ino_t inode; };

static struct page pages[MAX_PAGES];
static _Atomic int slots_used, pages_held;
static void (*_Atomic sync_listener)(const char *path, long offset, long length);

// Guards the slots, and keeps a mapping from going away while one of its pages is replaced.
static pthread_mutex_t lock = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;

static struct page *bad_page(int file, off_t offset, size_t length) {
  struct stat status;
  if (!pages_held || !length || fstat(file, &status)) return NULL;
  for (struct page *page = pages; page < pages + slots_used; page++) {
    if (!page->bad || page->inode != status.st_ino || page->device != status.st_dev) continue;
    off_t from = offset == CURRENT_OFFSET ? lseek(file, 0, SEEK_CUR) : offset;
    if (from < status.st_size && page->offset < status.st_size &&
        from < page->offset + PAGE && page->offset < from + (off_t) length) return page;
  }
  return NULL;
}

static int next_mapping(FILE *maps, struct mapping *to) {
  char line[PATH_MAX];
  unsigned major, minor;
  if (!fgets(line, sizeof line, maps)) return 0;
  to->path[0] = 0;
  sscanf(line, "%p-%p %4s %lx %x:%x %lu %[^\n]", (void **) &to->start, (void **) &to->end, to->mode,
         &to->offset, &major, &minor, &to->inode, to->path);
  to->device = makedev(major, minor);
  return 1;
}

// Maps an empty file over a page, so that reading it raises SIGBUS.
static void poison(char *address) {
  int empty = memfd_create("unreadable", MFD_CLOEXEC);
  syscall(SYS_mmap, address, (size_t) PAGE, PROT_READ, MAP_SHARED | MAP_FIXED, empty, 0L);
  close(empty);
}

// ---- Called from Java

int disk_break_page(const char *path, long offset) {
  struct stat status;
  struct mapping at;
  int slot = 0, file = open(path, O_PATH | O_CLOEXEC);
  if (file < 0 || fstat(file, &status)) return -1;
  offset -= offset % PAGE;
  pthread_mutex_lock(&lock);
  while (slot < MAX_PAGES && pages[slot].file) slot++;
  if (slot < MAX_PAGES) {
    pages[slot] = (struct page) {file, status.st_dev, status.st_ino, offset, 1};
    if (slot == slots_used) slots_used++;
    pages_held++;
    FILE *maps = fopen("/proc/self/maps", "re");
    while (next_mapping(maps, &at)) {
      if (at.inode == status.st_ino && at.device == status.st_dev && at.mode[1] != 'w' &&
          at.offset <= offset && offset - at.offset < at.end - at.start) {
        poison(at.start + offset - at.offset);
      }
    }
    fclose(maps);
  }
  pthread_mutex_unlock(&lock);
  return slot < MAX_PAGES ? slot : -1;
}

void disk_release_page(int slot) {
  pthread_mutex_lock(&lock);
  pages[slot].bad = 0;
  close(pages[slot].file);
  pages[slot].file = 0;
  pages_held--;
  pthread_mutex_unlock(&lock);
}

void disk_listen(void (*listener)(const char *, long, long)) { sync_listener = listener; }

// ---- Reads

#define UNLESS_BAD(file, offset, length, ...) \
  (bad_page(file, offset, length) ? (errno = EIO, -1) : syscall(__VA_ARGS__))

ssize_t read(int file, void *to, size_t length) {
  return UNLESS_BAD(file, CURRENT_OFFSET, length, SYS_read, file, to, length);
}

ssize_t pread(int file, void *to, size_t length, off_t offset) {
  return UNLESS_BAD(file, offset, length, SYS_pread64, file, to, length, offset);
}

ssize_t readv(int file, const struct iovec *parts, int count) {
  size_t length = 0;
  for (int i = 0; i < count; i++) length += parts[i].iov_len;
  return UNLESS_BAD(file, CURRENT_OFFSET, length, SYS_readv, file, parts, count);
}

ssize_t sendfile64(int to, int file, off_t *offset, size_t length) {
  return UNLESS_BAD(file, offset ? *offset : CURRENT_OFFSET, length,
                    SYS_sendfile, to, file, offset, length);
}

ssize_t copy_file_range(int file, off_t *offset, int to, off_t *at, size_t length, unsigned flags) {
  return UNLESS_BAD(file, offset ? *offset : CURRENT_OFFSET, length,
                    SYS_copy_file_range, file, offset, to, at, length, flags);
}

// LevelDB reads its logs with this function, whose own call of read cannot be replaced.
size_t (fread_unlocked)(void *to, size_t size, size_t count, FILE *stream) {
  if (!bad_page(fileno(stream), ftell(stream), size * count)) return fread(to, size, count, stream);
  errno = EIO;
  return 0;
}

void *mmap(void *wanted, size_t length, int access, int flags, int file, off_t offset) {
  char *start = (char *) syscall(SYS_mmap, wanted, length, access, flags, file, offset);
  if (start != MAP_FAILED && file >= 0 && !(access & PROT_WRITE)) {
    struct page *page = bad_page(file, offset, length);
    if (page) poison(start + page->offset - offset);
  }
  return start;
}

int munmap(void *start, size_t length) {
  pthread_mutex_lock(&lock);
  int result = syscall(SYS_munmap, start, length);
  pthread_mutex_unlock(&lock);
  return result;
}

// ---- Writes: a disk replaces a bad page when all of its content is written anew.

static ssize_t written(int file, off_t offset, ssize_t length) {
  struct stat status;
  struct page *page = length > 0 && offset >= 0 ? bad_page(file, offset, length) : NULL;
  if (page && offset <= page->offset && !fstat(file, &status) &&
      (offset + length >= page->offset + PAGE || offset + length >= status.st_size)) page->bad = 0;
  return length;
}

ssize_t write(int file, const void *from, size_t length) {
  off_t offset = pages_held ? lseek(file, 0, SEEK_CUR) : -1;
  return written(file, offset, syscall(SYS_write, file, from, length));
}

ssize_t pwrite(int file, const void *from, size_t length, off_t offset) {
  return written(file, offset, syscall(SYS_pwrite64, file, from, length, offset));
}

// ---- Syncs are only reported: no test needs its files after a real crash.

int fsync(int file) {
  void (*listener)(const char *, long, long) = sync_listener;
  if (listener) {
    char link[32], path[PATH_MAX] = {0};
    sprintf(link, "/proc/self/fd/%d", file);
    if (readlink(link, path, sizeof path - 1) > 0) listener(path, 0, LONG_MAX);
  }
  return 0;
}

int msync(void *address, size_t length, int flags) {
  void (*listener)(const char *, long, long) = sync_listener;
  if (listener && flags & MS_SYNC) {
    struct mapping at;
    char *start = address;
    FILE *maps = fopen("/proc/self/maps", "re");
    while (next_mapping(maps, &at) && at.end <= start) {}
    fclose(maps);
    listener(at.path, at.offset + (start - at.start), length);
  }
  return 0;
}

int fdatasync(int) __attribute__((alias("fsync")));
ssize_t pread64(int, void *, size_t, off_t) __attribute__((alias("pread")));
ssize_t pwrite64(int, const void *, size_t, off_t) __attribute__((alias("pwrite")));
void *mmap64(void *, size_t, int, int, int, off_t) __attribute__((alias("mmap")));
