/* Does what its first argument names, for the tests of what only a simulated machine has. */
#include "linux/show.h"

#include <netdb.h>
#include <netinet/tcp.h>
#include <pthread.h>
#include <sys/inotify.h>
#include <sys/mman.h>
#include <sys/resource.h>
#include <sys/ptrace.h>
#include <sys/random.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <time.h>

static char bytes[1 << 16];

static void *speak(void *letter) {
  for (int i = 0; i < 5; i++) dprintf(1, "%s", (char *)letter), sched_yield();
  return NULL;
}

static void varies(void) {
  pthread_t thread;
  long random;
  time_t start = time(NULL);
  pid_t child = CHILD(speak("c"));
  pthread_create(&thread, NULL, speak, "b");
  speak("a");
  pthread_join(thread, NULL);
  statusOf(child);
  sleep(3600);
  if (getrandom(&random, sizeof random, 0) < 0) abort();
  dprintf(1, "\n%ld\n%lx\n%p %p %p\n", time(NULL) - start, random, (void *)&start, malloc(1), malloc(1 << 20));
}

static void writes(void) {
  int plain = open("/machine/plain", O_RDWR | O_CREAT, 0600), synced = open("/machine/synced", O_RDWR | O_CREAT | O_DSYNC, 0600);
  dprintf(1, "found %.*s", (int)pread(plain, bytes, 99, 0), bytes);
  dprintf(1, " and %.*s\n", (int)pread(synced, bytes, 99, 0), bytes);
  if (pwrite(plain, "old", 3, 0) < 0 || fsync(plain) < 0 || pwrite(plain, "newer", 5, 0) < 0 || write(synced, "kept", 4) < 0) {
    dprintf(1, "%s\n", strerror(errno));
  }
  pause();
}

static int openSocket(const char *host, int (*action)(int, const struct sockaddr *, socklen_t)) {
  struct addrinfo *found;
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  if (getaddrinfo(host, "80", &(struct addrinfo){.ai_family = AF_INET}, &found) != 0) abort();
  return action(fd, found->ai_addr, found->ai_addrlen) < 0 ? -1 : fd;
}

static void readsLate(void) {
  int listener = openSocket("0.0.0.0", (void *)bind);
  listen(listener, 1);
  int fd = accept(listener, NULL, NULL);
  long total = 0;
  sleep(60);
  for (long length; (length = read(fd, bytes, sizeof bytes)) > 0;) total += length;
  dprintf(1, "%ld\n", total);
}

static void floods(void) {
  sleep(1);
  int fd = openSocket("m0", (void *)connect);
  for (int i = 1; i <= 16 * 8; i++) {
    if (write(fd, bytes, sizeof bytes) != sizeof bytes) abort();
    if (i % 16 == 0) dprintf(1, "%d MB\n", i / 16);
  }
}

static void maps(void) {
  int fd = open("/machine/mapped", O_RDWR | O_CREAT, 0600);
  dprintf(1, "found %.*s\n", (int)pread(fd, bytes, 4, 0), bytes);
  if (write(fd, "....", 4) != 4) abort();
  char *mapped = mmap(NULL, 4, PROT_WRITE, MAP_SHARED, fd, 0);
  if (msync(memcpy(mapped, "kept", 4), 4, MS_SYNC) < 0) abort();
  pause();
}

/* The disk's fault starts while it sleeps. */
static void prepares(void) {
  int fd = open("/machine/log", O_RDWR | O_CREAT, 0600);
  if (fallocate(fd, FALLOC_FL_KEEP_SIZE, 0, 8192) < 0 || write(fd, "x", 1) != 1) abort();
  sleep(2);
  SHOW(fsync(fd)); SHOW(write(fd, bytes, 8000)); SHOW(write(fd, bytes, 8000));
}

/* The disk becomes full while it sleeps. */
static void frees(void) {
  int log = open("/machine/log", O_WRONLY | O_CREAT, 0600), sparse = open("/machine/sparse", O_WRONLY | O_CREAT, 0600);
  int ballast = open("/machine/ballast", O_WRONLY | O_CREAT, 0600);
  if (write(log, "x", 1) != 1 || write(ballast, bytes, 8192) != 8192 || ftruncate(sparse, 1 << 20) < 0) abort();
  if (pwrite(sparse, "x", 1, 8192) != 1 || close(creat("/machine/empty", 0600)) < 0) abort();
  sleep(2);
  SHOW(write(log, bytes, 4095)); SHOW(write(log, "x", 1));
  SHOW(pwrite(sparse, "x", 1, 9000)); SHOW(pwrite(sparse, "x", 1, 0)); SHOW(fallocate(sparse, 0, 0, 4096));
  SHOW(unlink("/machine/ballast")); SHOW(write(log, "x", 1));
  SHOW(close(ballast)); SHOW(write(log, bytes, 9000));
  SHOW(ftruncate(sparse, 0)); SHOW(write(log, bytes, 9000));
  SHOW(close(log)); SHOW(rename("/machine/empty", "/machine/log")); SHOW(write(sparse, bytes, sizeof bytes));
}

static void paces(void) {
  struct timespec start, end;
  clock_gettime(CLOCK_MONOTONIC, &start);
  for (int i = 0; i < 1000; i++) poll(NULL, 0, 1);
  clock_gettime(CLOCK_MONOTONIC, &end);
  dprintf(1, "%.1f s\n", end.tv_sec - start.tv_sec + (end.tv_nsec - start.tv_nsec) / 1e9);
}

static void setOption(int fd, int level, int name, int value) { setsockopt(fd, level, name, &value, sizeof value); }

/* Sends two bytes to m0 and reports how the connection ends, and after how many seconds. */
static void awaits(const char *option) {
  sleep(1);
  int fd = openSocket("m0", (void *)connect);
  time_t start = time(NULL);
  if (strcmp(option, "keepalive") == 0) {
    setOption(fd, SOL_SOCKET, SO_KEEPALIVE, 1);
    setOption(fd, IPPROTO_TCP, TCP_KEEPIDLE, 10);
    setOption(fd, IPPROTO_TCP, TCP_KEEPINTVL, 2);
    setOption(fd, IPPROTO_TCP, TCP_KEEPCNT, 3);
  }
  if (strcmp(option, "user-timeout") == 0) setOption(fd, IPPROTO_TCP, TCP_USER_TIMEOUT, 3000), sleep(5);
  if (write(fd, "ab", 2) != 2) abort();
  const char *outcome = read(fd, bytes, 1) < 0 ? strerror(errno) : "End";
  dprintf(1, "%s after %ld\n", outcome, time(NULL) - start);
}

static void closes(const char *how) {
  int listener = openSocket("0.0.0.0", (void *)bind);
  listen(listener, 1);
  int fd = accept(listener, NULL, NULL);
  if (strcmp(how, "linger") == 0) setsockopt(fd, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  if (read(fd, bytes, strcmp(how, "unread") == 0 ? 1 : 2) < 0) abort();
}

static void escapes(const char *outside) {
  SHOW(symlink(outside, "/machine/link")); SHOW(write(open("/machine/link", O_WRONLY | O_TRUNC), "changed", 7));
  SHOW(chmod(outside, 0)); SHOW(unlink(outside)); SHOW(openSocket("elsewhere", (void *)connect));
}

int main(int count, char **words) {
  const char *task = words[1];
  if (strcmp(task, "varies") == 0) varies();
  if (strcmp(task, "writes") == 0) writes();
  if (strcmp(task, "reads-late") == 0) readsLate();
  if (strcmp(task, "floods") == 0) floods();
  if (strcmp(task, "escapes") == 0 && count > 2) escapes(words[2]);
  if (strcmp(task, "maps") == 0) maps();
  if (strcmp(task, "prepares") == 0) prepares();
  if (strcmp(task, "frees") == 0) frees();
  if (strcmp(task, "paces") == 0) paces();
  if (strcmp(task, "asks-for-flags") == 0) open(".", O_TMPFILE | O_RDWR, 0600), pwritev2(1, &(struct iovec){bytes, 1}, 1, -1, RWF_DSYNC);
  if (strcmp(task, "awaits") == 0) awaits(words[2]);
  if (strcmp(task, "closes") == 0) closes(words[2]);
  if (strcmp(task, "stamps") == 0) setOption(socket(AF_INET, SOCK_DGRAM, 0), SOL_SOCKET, SO_TIMESTAMP, 1);
  if (strcmp(task, "limits") == 0) setrlimit(RLIMIT_AS, &(struct rlimit){1 << 30, 1 << 30});
  if (strcmp(task, "daemons") == 0) statusOf(CHILD(setsid(); CHILD(for (;;) dprintf(1, "tick\n"), sleep(1)))), pause();
  if (strcmp(task, "traces") == 0) ptrace(PTRACE_TRACEME, 0, NULL, NULL);
  if (strcmp(task, "invents") == 0) syscall(499);
  if (strcmp(task, "watches") == 0) inotify_add_watch(inotify_init(), ".", IN_CREATE), mkdir("new", 0700);
  if (strcmp(task, "watches-clock") == 0) for (time_t start = time(NULL); time(NULL) < start + 5;) {}
  if (strcmp(task, "spins") == 0) for (;;) {}
#ifdef __x86_64__
  unsigned long random;
  if (strcmp(task, "asks-cpu") == 0) ({ __asm__ volatile("rdrand %0" : "=r"(random)); dprintf(1, "%lx\n", random); });
#else
  if (strcmp(task, "reads-counter") == 0) {
    unsigned long before, after, frequency;
    __asm__ volatile("mrs %0, cntvct_el0" : "=r"(before));
    sleep(3600);
    __asm__ volatile("mrs %0, cntvct_el0\n mrs %1, cntfrq_el0" : "=r"(after), "=r"(frequency));
    dprintf(1, "%lu s\n", (after - before) / frequency ?: after);
  }
#endif
}
