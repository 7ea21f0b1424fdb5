// The preloaded library of FailingDisk.java, for 64-bit Linux.
#define _GNU_SOURCE
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <sys/uio.h>
#include <unistd.h>

#define PAGE getpagesize()
constexpr int MAX_PAGES = 1024;
constexpr int MAX_OUTAGES = 64;
constexpr off_t CURRENT_OFFSET = -1;

// An unreadable page. Its file stays open, so that no other file gets the inode.
struct page { int file; dev_t device; ino_t inode; off_t offset; _Atomic int bad; };
struct mapping { char *start, *end, mode[5], path[PATH_MAX]; off_t offset; dev_t device; ino_t inode; };

// The calls of one kind in a folder, of which Java decides whether they fail. See FileCall.java.
enum call { OPEN, LIST, STAT, READ, WRITE, SYNC, MAP, RENAME, LINK, UNLINK, MKDIR, TRUNCATE, CALLS };
struct outage { char folder[PATH_MAX]; enum call call; int error, (*fails)(int); _Atomic int on; };

static struct outage outages[MAX_OUTAGES];
static _Atomic int outages_of[CALLS];
static struct page pages[MAX_PAGES];
static _Atomic int slots_used, pages_held;
static void (*_Atomic sync_listener)(const char *path, long offset, long length);

// Guards the slots, and keeps a mapping from going away while one of its pages is replaced.
static pthread_mutex_t lock = PTHREAD_RECURSIVE_MUTEX_INITIALIZER_NP;

static struct page *bad_page(int file, off_t offset, size_t length) {
  struct stat status;
  if (!pages_held || !length || fstat(file, &status)) return nullptr;
  for (struct page *page = pages; page < pages + slots_used; page++) {
    if (!page->bad || page->inode != status.st_ino || page->device != status.st_dev) continue;
    off_t from = offset == CURRENT_OFFSET ? lseek(file, 0, SEEK_CUR) : offset;
    if (from < status.st_size && page->offset < status.st_size &&
        from < page->offset + PAGE && page->offset < from + (off_t) length) return page;
  }
  return nullptr;
}

// Returns 1, and sets errno, if a call on a path must fail.
static int fails(enum call call, const char *path) {
  for (int slot = 0; outages_of[call] && slot < MAX_OUTAGES; slot++) {
    struct outage *outage = &outages[slot];
    if (outage->on && outage->call == call &&
        !strncmp(path, outage->folder, strlen(outage->folder)) && outage->fails(slot)) {
      errno = outage->error;
      return 1;
    }
  }
  return 0;
}

static int path_of(int file, char path[PATH_MAX]) {
  char link[32];
  sprintf(link, "/proc/self/fd/%d", file);
  ssize_t length = readlink(link, path, PATH_MAX - 1);
  if (length > 0) path[length] = 0;
  return length > 0;
}

static int file_fails(enum call call, int file) {
  char path[PATH_MAX];
  return outages_of[call] && path_of(file, path) && fails(call, path);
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

int disk_fail_calls(const char *folder, enum call call, int error, int (*decider)(int)) {
  int slot = 0;
  while (slot < MAX_OUTAGES && outages[slot].on) slot++;
  if (slot == MAX_OUTAGES) return -1;
  snprintf(outages[slot].folder, PATH_MAX, "%s", folder);
  outages[slot].call = call;
  outages[slot].error = error;
  outages[slot].fails = decider;
  outages[slot].on = 1;
  outages_of[call]++;
  return slot;
}

void disk_allow_calls(int slot) {
  outages_of[outages[slot].call]--;
  outages[slot].on = 0;
}

void disk_listen(void (*listener)(const char *, long, long)) { sync_listener = listener; }

// ---- Reads

#define UNLESS_BAD(file, offset, length, ...) \
  (file_fails(READ, file) ? -1 : \
   bad_page(file, offset, length) ? (errno = EIO, -1) : syscall(__VA_ARGS__))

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
  if (file_fails(READ, fileno(stream))) return 0;
  if (!bad_page(fileno(stream), ftell(stream), size * count)) return fread(to, size, count, stream);
  errno = EIO;
  return 0;
}

void *mmap(void *wanted, size_t length, int access, int flags, int file, off_t offset) {
  if (file >= 0 && file_fails(MAP, file)) return MAP_FAILED;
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
  struct page *page = length > 0 && offset >= 0 ? bad_page(file, offset, length) : nullptr;
  if (page && offset <= page->offset && !fstat(file, &status) &&
      (offset + length >= page->offset + PAGE || offset + length >= status.st_size)) page->bad = 0;
  return length;
}

ssize_t write(int file, const void *from, size_t length) {
  if (file_fails(WRITE, file)) return -1;
  off_t offset = pages_held ? lseek(file, 0, SEEK_CUR) : -1;
  return written(file, offset, syscall(SYS_write, file, from, length));
}

ssize_t pwrite(int file, const void *from, size_t length, off_t offset) {
  if (file_fails(WRITE, file)) return -1;
  return written(file, offset, syscall(SYS_pwrite64, file, from, length, offset));
}

// ---- Syncs are only reported: no test needs its files after a real crash.

int fsync(int file) {
  void (*listener)(const char *, long, long) = sync_listener;
  char path[PATH_MAX];
  if (file_fails(SYNC, file)) return -1;
  if (listener && path_of(file, path)) listener(path, 0, LONG_MAX);
  return 0;
}

int msync(void *address, size_t length, int flags) {
  void (*listener)(const char *, long, long) = sync_listener;
  if ((listener || outages_of[SYNC]) && flags & MS_SYNC) {
    struct mapping at;
    char *start = address;
    FILE *maps = fopen("/proc/self/maps", "re");
    while (next_mapping(maps, &at) && at.end <= start) {}
    fclose(maps);
    if (fails(SYNC, at.path)) return -1;
    if (listener) listener(at.path, at.offset + (start - at.start), length);
  }
  return 0;
}

// ---- Calls that only fail or pass

#define NEXT(name) ((typeof(&name)) dlsym(RTLD_NEXT, #name))
#define ON_PATH(call, path, ...) (fails(call, path) ? -1 : syscall(__VA_ARGS__))

int open(const char *path, int flags, ...) {
  va_list rest;
  va_start(rest, flags);
  int mode = va_arg(rest, int); // the kernel ignores it unless it creates a file
  va_end(rest);
  return ON_PATH(OPEN, path, SYS_openat, AT_FDCWD, path, flags, mode);
}

FILE *fopen(const char *path, const char *mode) {
  return fails(OPEN, path) ? nullptr : NEXT(fopen)(path, mode);
}

DIR *opendir(const char *path) { return fails(OPEN, path) ? nullptr : NEXT(opendir)(path); }

struct dirent *readdir(DIR *folder) {
  int before = errno; // which callers clear to tell the end from an error
  if (file_fails(LIST, dirfd(folder))) return nullptr;
  typeof(&readdir) next = NEXT(readdir);
  errno = before;
  return next(folder);
}

struct dirent64 *readdir64(DIR *folder) { return (struct dirent64 *) readdir(folder); }

int statx(int at, const char *path, int flags, unsigned mask, struct statx *to) {
  if (*path ? fails(STAT, path) : file_fails(STAT, at)) return -1;
  return syscall(SYS_statx, at, path, flags, mask, to);
}

int stat(const char *path, struct stat *to) {
  return ON_PATH(STAT, path, SYS_newfstatat, AT_FDCWD, path, to, 0);
}

int lstat(const char *path, struct stat *to) {
  return ON_PATH(STAT, path, SYS_newfstatat, AT_FDCWD, path, to, AT_SYMLINK_NOFOLLOW);
}

int stat64(const char *path, struct stat64 *to) { return stat(path, (struct stat *) to); }
int lstat64(const char *path, struct stat64 *to) { return lstat(path, (struct stat *) to); }

// Programs that were built with a glibc before 2.33 call these instead.
int __xstat(int version, const char *path, struct stat *to) {
  (void) version;
  return stat(path, to);
}

int __xstat64(int version, const char *path, struct stat *to) {
  (void) version;
  return stat(path, to);
}

int __lxstat64(int version, const char *path, struct stat *to) {
  (void) version;
  return lstat(path, to);
}

int access(const char *path, int mode) {
  return ON_PATH(STAT, path, SYS_faccessat, AT_FDCWD, path, mode);
}

int rename(const char *from, const char *to) {
  return ON_PATH(RENAME, to, SYS_renameat2, AT_FDCWD, from, AT_FDCWD, to, 0);
}

int link(const char *from, const char *to) {
  return ON_PATH(LINK, to, SYS_linkat, AT_FDCWD, from, AT_FDCWD, to, 0);
}

int unlink(const char *path) { return ON_PATH(UNLINK, path, SYS_unlinkat, AT_FDCWD, path, 0); }

int rmdir(const char *path) {
  return ON_PATH(UNLINK, path, SYS_unlinkat, AT_FDCWD, path, AT_REMOVEDIR);
}

int mkdir(const char *path, mode_t mode) {
  return ON_PATH(MKDIR, path, SYS_mkdirat, AT_FDCWD, path, mode);
}

int ftruncate(int file, off_t length) {
  return file_fails(TRUNCATE, file) ? -1 : syscall(SYS_ftruncate, file, length);
}

int open64(const char *, int, ...) __attribute__((alias("open")));
int ftruncate64(int, off_t) __attribute__((alias("ftruncate")));
int fdatasync(int) __attribute__((alias("fsync")));
ssize_t pread64(int, void *, size_t, off_t) __attribute__((alias("pread")));
ssize_t pwrite64(int, const void *, size_t, off_t) __attribute__((alias("pwrite")));
void *mmap64(void *, size_t, int, int, int, off_t) __attribute__((alias("mmap")));
