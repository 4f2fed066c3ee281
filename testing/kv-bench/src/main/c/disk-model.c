// A preloaded library that makes files as slow as those on a network volume.
//
// The variable DISK_MODEL names a file that holds a `struct shared`, and the model applies to all
// files below that file's directory. DiskModel.java creates the file, changes the settings while the
// processes run, and reads the counters. docs/internals/benchmarks.md describes the model.
#define _GNU_SOURCE
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <pthread.h>
#include <stdbool.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <time.h>
#include <unistd.h>

#define NANOS_PER_SECOND INT64_C(1000000000)

enum {
  PAGE_BYTES = 4096,
  PAGES_PER_SET = 8,
  READ_AHEAD_BYTES = 64 * 1024,
  // The device queues this much work, so a caller that waited too long does not leave it idle.
  QUEUE_NANOS = 2000000,
  DESCRIPTORS = 1 << 16,
};

// All processes have the same settings and add to the same counters. Each has a disk of its own.
static struct shared {
  // The model is off while the bandwidth is 0.
  _Atomic int64_t bytes_per_second, latency_nanos, cache_bytes;
  _Atomic int64_t reads, read_bytes, written_bytes, syncs;
} *shared;

static char directory[PATH_MAX];

struct page {
  uint64_t inode, number;
};

// The lock guards the variables below it. No thread sleeps while it holds the lock.
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
static struct page (*sets)[PAGES_PER_SET];
static size_t set_count;
static int64_t idle_at;
static struct {
  uint64_t inode;
  int64_t end;
} last_reads[DESCRIPTORS];

static _Noreturn void fail(const char *what) {
  fprintf(stderr, "disk model: %s: %s. The process ends, because it would run unmodelled\n", what, strerror(errno));
  _exit(1);
}

__attribute__((constructor)) static void attach(void) {
  const char *name = getenv("DISK_MODEL");
  int fd = name && realpath(name, directory) ? open(directory, O_RDWR) : -1;
  void *mapped = mmap(NULL, sizeof *shared, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  if (mapped == MAP_FAILED) fail("the file that DISK_MODEL names cannot be mapped");
  close(fd);
  strrchr(directory, '/')[1] = '\0';
  shared = mapped;
}

static int64_t now(void) {
  struct timespec time;
  clock_gettime(CLOCK_MONOTONIC, &time);
  return time.tv_sec * NANOS_PER_SECOND + time.tv_nsec;
}

static void wait_until(int64_t nanos) {
  struct timespec time = {.tv_sec = nanos / NANOS_PER_SECOND, .tv_nsec = nanos % NANOS_PER_SECOND};
  while (now() < nanos) clock_nanosleep(CLOCK_MONOTONIC, TIMER_ABSTIME, &time, NULL);
}

// Standard output is left out, because a pod's log is not on its volume.
static bool is_modelled(int fd, struct stat *file) {
  if (fd <= STDERR_FILENO || fstat(fd, file) != 0) return false;
  if (!S_ISREG(file->st_mode) && !S_ISDIR(file->st_mode)) return false;
  char link[32], path[PATH_MAX];
  snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
  ssize_t length = strlen(directory);
  return readlink(link, path, length) == length && memcmp(path, directory, length) == 0;
}

// Makes a page the most recently used one of its set, and returns whether it was there before.
static bool touch(struct page page) {
  struct page *set = sets[(page.inode * 2654435761u + page.number) % set_count];
  int place = 0;
  while (place < PAGES_PER_SET - 1 && memcmp(&set[place], &page, sizeof page) != 0) place++;
  bool was_cached = memcmp(&set[place], &page, sizeof page) == 0;
  memmove(set + 1, set, place * sizeof page);
  set[0] = page;
  return was_cached;
}

// Brings a range into the page cache, and returns the size of the pages that were missing.
static int64_t cache(uint64_t inode, int64_t offset, int64_t bytes) {
  size_t wanted = shared->cache_bytes / PAGE_BYTES / PAGES_PER_SET;
  if (wanted == 0) wanted = 1;
  if (wanted != set_count) {
    free(sets);
    sets = calloc(wanted, sizeof *sets);
    if (!sets) fail("there is no memory for the page cache");
    set_count = wanted;
  }
  int64_t missing = 0;
  for (int64_t number = offset / PAGE_BYTES; number * PAGE_BYTES < offset + bytes; number++) {
    if (!touch((struct page){inode, number})) missing += PAGE_BYTES;
  }
  return missing;
}

// Queues a transfer behind all earlier ones, and returns the time at which the device accepts it.
static int64_t enqueue(int64_t bytes, int64_t bytes_per_second) {
  int64_t time = now();
  int64_t begin = idle_at > time ? idle_at : time;
  idle_at = begin + bytes * NANOS_PER_SECOND / bytes_per_second;
  return begin - QUEUE_NANOS > time ? begin - QUEUE_NANOS : time;
}

// Returns whether a read begins at or just behind the end of the descriptor's previous one.
static bool continues(int fd, uint64_t inode, int64_t offset, int64_t bytes) {
  typeof(*last_reads) *last = &last_reads[fd % DESCRIPTORS];
  bool is_next = last->inode == inode && offset >= last->end && offset - last->end <= READ_AHEAD_BYTES;
  last->inode = inode;
  last->end = offset + bytes;
  return is_next;
}

enum call { READ, WRITE, SYNC };

// The offset of a call that uses and advances the position of its descriptor.
static const int64_t AT_POSITION = -1;

// Accounts for a call, and returns the time at which it may return.
static int64_t schedule(enum call call, int fd, uint64_t inode, int64_t offset, int64_t bytes, int64_t bytes_per_second) {
  if (call == SYNC) {
    shared->syncs++;
    return now() + shared->latency_nanos;
  }
  int flags = fcntl(fd, F_GETFL);
  if (offset == AT_POSITION) offset = lseek64(fd, 0, SEEK_CUR) - bytes;
  bool has_latency;
  pthread_mutex_lock(&lock);
  int64_t moved = flags & O_DIRECT ? bytes : cache(inode, offset, bytes);
  if (call == READ) {
    has_latency = (!continues(fd, inode, offset, bytes) || flags & O_DIRECT) && moved > 0;
    shared->reads += moved > 0;
    shared->read_bytes += moved;
  } else {
    moved = bytes;
    has_latency = flags & (O_DSYNC | O_DIRECT);
    shared->syncs += (flags & O_DSYNC) != 0;
    shared->written_bytes += moved;
  }
  int64_t accepted = moved > 0 ? enqueue(moved, bytes_per_second) : 0;
  pthread_mutex_unlock(&lock);
  return accepted + (has_latency ? shared->latency_nanos : 0);
}

// Delays a call that has been made, and passes its result on.
static ssize_t delay(enum call call, int fd, int64_t offset, ssize_t result) {
  int64_t bytes_per_second = shared ? shared->bytes_per_second : 0;
  bool did_work = call == SYNC ? result == 0 : result > 0;
  struct stat file;
  if (bytes_per_second > 0 && did_work && is_modelled(fd, &file)) {
    wait_until(schedule(call, fd, file.st_ino, offset, result, bytes_per_second));
  }
  return result;
}

#define INTERCEPT(type, name, call, offset, parameters, arguments) \
  type name parameters {                                           \
    static typeof(name) *_Atomic next;                             \
    if (!next) next = dlsym(RTLD_NEXT, #name);                     \
    return delay(call, fd, offset, next arguments);                \
  }

INTERCEPT(ssize_t, read, READ, AT_POSITION, (int fd, void *to, size_t size), (fd, to, size))
INTERCEPT(ssize_t, readv, READ, AT_POSITION, (int fd, const struct iovec *to, int count), (fd, to, count))
INTERCEPT(ssize_t, pread, READ, at, (int fd, void *to, size_t size, off_t at), (fd, to, size, at))
INTERCEPT(ssize_t, pread64, READ, at, (int fd, void *to, size_t size, off64_t at), (fd, to, size, at))
INTERCEPT(ssize_t, write, WRITE, AT_POSITION, (int fd, const void *from, size_t size), (fd, from, size))
INTERCEPT(ssize_t, writev, WRITE, AT_POSITION, (int fd, const struct iovec *from, int count), (fd, from, count))
INTERCEPT(ssize_t, pwrite, WRITE, at, (int fd, const void *from, size_t size, off_t at), (fd, from, size, at))
INTERCEPT(ssize_t, pwrite64, WRITE, at, (int fd, const void *from, size_t size, off64_t at), (fd, from, size, at))
INTERCEPT(int, fsync, SYNC, 0, (int fd), (fd))
INTERCEPT(int, fdatasync, SYNC, 0, (int fd), (fd))
