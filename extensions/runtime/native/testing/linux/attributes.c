/* Dates, limits, mappings, and changes to files that were there before the program started. */
#include "show.h"

#include <dirent.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <time.h>

static char bytes[4096];

static struct stat statusAt(const char *path) {
  struct stat status = {0};
  lstat(path, &status);
  return status;
}

static int64_t nanosOf(struct timespec time) { return time.tv_sec * 1000000000l + time.tv_nsec; }

static void firstWrite(void) {
  int reader = open("old.txt", O_RDONLY), ends[2];
  char *mapped = mmap(NULL, 9, PROT_READ, MAP_SHARED, reader, 0);
  struct stat status;
  int64_t folderDate = nanosOf(statusAt(".").st_mtim);
  SHOW(read(reader, bytes, 4)); SHOW(flock(reader, LOCK_EX)); SHOW(pipe(ends)); SHOW(mapped[0]);
  SHOW(fcntl(reader, F_SETLK, &(struct flock){.l_type = F_RDLCK}));
  pid_t child = CHILD(_exit(read(ends[0], bytes, 1) + mapped[0]));
  usleep(20000);
  int writer = open("old.txt", O_RDWR);
  SHOW(flock(writer, LOCK_EX | LOCK_NB)); SHOW(write(writer, "ABCDE", 5)); SHOW(mapped[0]);
  SHOW(statusOf(CHILD(SHOW(fcntl(writer, F_SETLK, &(struct flock){.l_type = F_WRLCK})))));
  SHOW(read(reader, bytes, 1)); SHOW(bytes[0]); SHOW(write(ends[1], "x", 1)); SHOW(statusOf(child));
  SHOW(fstat(reader, &status)); SHOW(nanosOf(status.st_mtim) == nanosOf(statusAt("old.txt").st_mtim));
  SHOW(nanosOf(statusAt(".").st_mtim) == folderDate);
  /* A mapping keeps its file open, and with it the lock. */
  SHOW(close(reader)); SHOW(flock(writer, LOCK_EX | LOCK_NB)); SHOW(munmap(mapped, 9)); SHOW(flock(writer, LOCK_EX | LOCK_NB));
  SHOW(write(open("gone.txt", O_WRONLY), "Z", 1)); SHOW(read(open("old/link.txt", O_RDONLY), bytes, 1)); SHOW(bytes[0]);
}

static void dates(void) {
  int fd = open("dated", O_RDWR | O_CREAT, 0600);
  SHOW(write(fd, bytes, sizeof bytes)); SHOW(futimens(fd, (struct timespec[]){{5, 0}, {7, 0}}));
  SHOW(statusAt("dated").st_atime); SHOW(statusAt("dated").st_mtime); SHOW(time(NULL) - statusAt("dated").st_ctime < 9);
  int64_t before = nanosOf(statusAt("dated").st_ctim);
  usleep(30000);
  SHOW(chmod("dated", 0640)); SHOW(nanosOf(statusAt("dated").st_ctim) > before); SHOW(statusAt("dated").st_mtime);
  char *mapped = mmap(NULL, sizeof bytes, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  SHOW(msync(mapped, 1, MS_SYNC)); SHOW(statusAt("dated").st_mtime);
  mapped[9] = 'x';
  SHOW(msync(mapped, 1, MS_SYNC)); SHOW(statusAt("dated").st_mtime > 7);
  SHOW(msync(mapped + 1, 1, MS_SYNC)); SHOW(msync(mapped, 1, MS_SYNC | MS_ASYNC));
}

static void numbers(const char *path) {
  DIR *folder = opendir(path);
  int different = 0;
  struct stat status;
  for (struct dirent *entry; (entry = readdir(folder));) {
    fstatat(dirfd(folder), entry->d_name, &status, AT_SYMLINK_NOFOLLOW);
    different += status.st_ino != entry->d_ino;
  }
  SHOW(different);
}

static int descend(int depth) {
  volatile char frame[4096] = {1};
  return depth == 0 ? 0 : descend(depth - 1) + frame[0];
}

static void limits(void) {
  int fd = open("limited", O_RDWR | O_CREAT, 0600);
  struct rlimit stack;
  SHOW(statusOf(CHILD(
    setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0}); setrlimit(RLIMIT_FSIZE, &(struct rlimit){10, 10}); signal(SIGXFSZ, SIG_IGN);
    SHOW(write(fd, bytes, 99)); SHOW(write(fd, bytes, 1)); SHOW(ftruncate(fd, 11)); SHOW(fallocate(fd, 0, 0, 99));
    signal(SIGXFSZ, SIG_DFL); SHOW(write(fd, bytes, 1)))));
  getrlimit(RLIMIT_STACK, &stack);
  stack.rlim_cur = 32 << 20;
  SHOW(statusOf(CHILD(setrlimit(RLIMIT_STACK, &stack); SHOW(descend(4000)))));
}

static void processes(void) {
  struct timespec process, thread;
  char path[64];
  int isListed = 0;
  pid_t child = CHILD(execlp("sleep", "sleep", "30", NULL));
  usleep(600000);
  clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &process);
  clock_gettime(CLOCK_THREAD_CPUTIME_ID, &thread);
  SHOW(nanosOf(process) < 400000000); SHOW(nanosOf(thread) < 400000000);
  DIR *folder = opendir("/proc");
  for (struct dirent *entry; (entry = readdir(folder));) isListed |= atoi(entry->d_name) == child;
  sprintf(path, "/proc/%d/cmdline", child);
  SHOW(isListed); SHOW(read(open(path, O_RDONLY), bytes, 99)); SHOW(read(open("/proc/uptime", O_RDONLY), bytes, 3));
  kill(child, SIGKILL);
}

int main(void) {
  firstWrite();
  dates();
  numbers("old");
  limits();
  processes();
}
