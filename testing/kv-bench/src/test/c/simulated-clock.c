// Makes calls on the file that its first argument names, and prints how many microseconds they took
// on a clock that only sleeps advance. Each further argument is a call: `read:OFFSET:BYTES`,
// `write:OFFSET:BYTES` or `sync`. The preloaded disk model finds the two clock functions here.
#include <fcntl.h>
#include <stdio.h>
#include <time.h>
#include <unistd.h>

static struct timespec simulated = {.tv_sec = 1};

int clock_gettime(clockid_t clock, struct timespec *time) {
  *time = simulated;
  return 0;
}

int clock_nanosleep(clockid_t clock, int flags, const struct timespec *until, struct timespec *left) {
  simulated = *until;
  return 0;
}

int main(int count, char **arguments) {
  static char buffer[1 << 20];
  int fd = open(arguments[1], O_RDWR);
  for (int i = 2; i < count; i++) {
    long offset, bytes;
    if (sscanf(arguments[i], "read:%ld:%ld", &offset, &bytes) == 2) {
      if (pread(fd, buffer, bytes, offset) != bytes) return 1;
    } else if (sscanf(arguments[i], "write:%ld:%ld", &offset, &bytes) == 2) {
      if (pwrite(fd, buffer, bytes, offset) != bytes) return 1;
    } else if (fdatasync(fd) != 0) {
      return 1;
    }
  }
  printf("%ld", (simulated.tv_sec - 1) * 1000000 + simulated.tv_nsec / 1000);
}
