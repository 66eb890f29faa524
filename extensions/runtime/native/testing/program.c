/* A program for the tests of the lockstep runtime. Its first argument selects what it does. */
#include <fcntl.h>
#include <netinet/in.h>
#include <pthread.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

static volatile int released;

static long rawCall(long number, long a, long b) {
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(0) : "rcx", "r11", "memory");
  return number;
}

static void *printLetter(void *letter) {
  for (int i = 0; i < 5; i++) {
    putchar(*(char *)letter);
    usleep(0);
    sched_yield();
  }
  return NULL;
}

static void *spin(void *unused) {
  while (!released) __builtin_ia32_pause();
  return NULL;
}

static int idle(void *unused) { return rawCall(SYS_pause, 0, 0); }

static void threads(void) {
  pthread_t all[4];
  for (int i = 0; i < 3; i++) pthread_create(all + i, NULL, printLetter, "abc" + i);
  pthread_create(all + 3, NULL, spin, NULL);
  usleep(100);
  released = 1;
  for (int i = 0; i < 4; i++) pthread_join(all[i], NULL);
  unsigned random = 0;
  sleep(3600);
  if (getrandom(&random, sizeof random, 0) > 0) printf(" %ld %u", (long)time(NULL), random);
}

static void files(void) {
  int plain = open("plain", O_WRONLY | O_CREAT, 0600), synced = open("synced", O_WRONLY | O_CREAT | O_DSYNC, 0600);
  if (write(plain, "old", 3) < 0 || fsync(plain) < 0 || pwrite(plain, "newer", 5, 0) < 0) exit(1);
  if (write(synced, "kept", 4) < 0) exit(1);
}

/* `outside` is a file that the test has set aside. */
static void sandbox(const char *outside) {
  printf("socket %ld", rawCall(SYS_socket, AF_INET, SOCK_STREAM));
  printf(", file %d", open(outside, O_WRONLY | O_CREAT, 0600));
  printf(", exec %d", execl("/bin/true", "true", NULL));
}

int main(int count, char **words) {
  static char stack[1 << 16];
  if (!strcmp(words[1], "threads")) threads();
  if (!strcmp(words[1], "files")) files();
  if (!strcmp(words[1], "sandbox")) sandbox(words[2]);
  if (!strcmp(words[1], "blocks")) idle(NULL);
  if (!strcmp(words[1], "loops")) for (;;) released++;
  if (!strcmp(words[1], "crashes")) abort();
  if (!strcmp(words[1], "escapes")) {
    clone(idle, stack + sizeof stack, CLONE_VM | CLONE_SIGHAND | CLONE_THREAD, NULL);
    sleep(1);
  }
  if (!strcmp(words[1], "forks") && fork() >= 0) pause();
  return 0;
}
