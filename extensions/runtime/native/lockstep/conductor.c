/*
 * Usage: conductor LIBRARY SEED HOSTNAME free|tick TURN_LIMIT_MILLIS PROGRAM [ARGUMENT...]
 *
 * The working directory is the program's disk, and ../journal records its unsynced writes. Without
 * arguments, the exit code is 0 if this machine lets the conductor turn off address randomization.
 */
#include "conductor.h"

#include <fcntl.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/personality.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/wait.h>
#include <unistd.h>

/* A machine has been up for a while when the simulation starts. Some programs treat time 0 as unset. */
#define UPTIME 1000000000ll
#define STACK_SIZE (8 << 20)

typedef struct __attribute__((packed)) {
  char kind;
  uint32_t length;
  int64_t number;
} Header;

static FILE *input, *output;
static int rootPid, rootVirtualPid, control;
static int64_t announcedSyncs;

void sendMessage(char kind, int64_t number, const void *body, uint32_t length) {
  fwrite(&(Header){kind, length, number}, sizeof(Header), 1, output);
  if (length > 0) fwrite(body, 1, length, output);
}

void endAll(void) {
  /* The conductor is a subreaper, so it inherits all processes, even one that is just being forked. */
  for (pid_t reaped = 0; reaped >= 0; reaped = waitpid(-1, NULL, WNOHANG)) {
    EACH_TASK(task) {
      if (task->pid <= 0) continue;
      kill(task->pid, SIGKILL);
      task->state = FREE;
    }
    if (reaped == 0) usleep(500);
  }
  exit(0);
}

void giveUp(const char *format, ...) {
  char reason[400];
  va_list values;
  va_start(values, format);
  vsnprintf(reason, sizeof reason, format, values);
  va_end(values);
  sendMessage('U', 0, reason, strlen(reason));
  endAll();
}

void *resize(void *memory, size_t size) {
  void *resized = realloc(memory, size + 1);
  if (resized == NULL) giveUp("its conductor ran out of memory");
  return resized;
}

static _Noreturn void reportExit(void) {
  int status = 0;
  waitpid(rootPid, &status, 0);
  relayBytes();
  sendMessage('E', WIFSIGNALED(status) ? 128 + WTERMSIG(status) : WEXITSTATUS(status), NULL, 0);
  endAll();
}

/* Waits until the thread is gone, so that its stack is free before anything else runs. */
static void reapThread(Task *ended) {
  while (RAW(SYS_tgkill, ended->pid, ended->tid, 0) == 0) usleep(20);
  ended->state = FREE;
  EACH_TASK(task) {
    if (task->key == ended->thread) wake(task, WOKEN);
  }
}

/* Runs the program until no task is ready. Returns false if none was. */
static int runTasks(void) {
  int ran = 0;
  for (Task *next; !world->atCrashPoint && (next = pickTask()) != CONDUCTOR; ran = 1) {
    passBaton(next);
    awaitReturn();
    if (world->failure[0]) giveUp("%s", world->failure);
    if (world->endingTask) reapThread(world->tasks + world->endingTask);
    if (world->endingPid) reapProcess(world->endingPid);
    if (world->endingPid == rootPid) reportExit();
    world->endingTask = world->endingPid = 0;
  }
  return ran;
}

static int64_t dueTime(const Task *task) {
  if (task->state != PARKED) return NEVER;
  return task->alarm < task->deadline ? task->alarm : task->deadline;
}

static int64_t firstDueTime(void) {
  int64_t first = NEVER;
  EACH_TASK(task) {
    if (dueTime(task) < first) first = dueTime(task);
  }
  return first;
}

static void signalProcess(int pid, int virtualPid, int signal) {
  kill(pid, signal);
  wakeSignaled(virtualPid);
}

static void fireTimers(int64_t now) {
  EACH_TASK(task) {
    if (task->state == PARKED && task->deadline <= now) wake(task, TIMED_OUT);
    if (task->alarm > now) continue;
    task->alarm = task->alarmInterval ? now + task->alarmInterval : NEVER;
    signalProcess(task->pid, task->virtualPid, SIGALRM);
  }
}

static void announceSyncs(void) {
  while (announcedSyncs < world->syncTickets) {
    int64_t body[] = {0, ++announcedSyncs};
    sendMessage('F', 0, body, sizeof body);
  }
}

static void completeSync(int64_t ticket, int isDurable) {
  EACH_TASK(task) {
    if (task->syncTicket != ticket) continue;
    task->syncTicket = 0;
    task->syncIsDurable = isDurable;
    wake(task, WOKEN);
  }
}

static void runTurn(int64_t nanos, int64_t wallNanos) {
  int64_t now = UPTIME + nanos / 1000;
  /* Reading the clock advances it, so the program may be slightly ahead of the simulation. */
  if (world->now < now) world->now = now;
  world->wallOffset = wallNanos / 1000 - now;
  startTurn();
  fireTimers(now);
  runTasks();
  for (int more = 1; more;) {
    more = relayBytes();
    more |= runTasks();
  }
  checkForForeignThreads();
  collectListeners(control);
  announceSyncs();
  if (world->atCrashPoint) sendMessage('N', 0, NULL, 0);
  int64_t due = firstDueTime();
  int64_t counted = world->writesUntilCrash;
  sendMessage('I', due - UPTIME > INT64_MAX / 1000 ? -1 : (due - UPTIME) * 1000, &counted, sizeof counted);
  fflush(output);
}

static void handle(Header header, const char *body) {
  int64_t wallNanos;
  switch (header.kind) {
  case 'T':
    memcpy(&wallNanos, body, sizeof wallNanos);
    runTurn(header.number, wallNanos);
    break;
  case 'K':
    signalProcess(rootPid, rootVirtualPid, header.number ? header.number : SIGTERM);
    break;
  case 'S':
    completeSync(header.number, header.length == 0);
    break;
  case 'D':
    world->writesUntilCrash = header.number;
    world->diskError = body[0] == 'f' ? ENOSPC : body[0] == 'e' ? EIO : 0;
    break;
  default:
    relayInput(header.kind, header.number, body, header.length);
  }
}

static _Noreturn void fail(const char *what) {
  perror(what);
  _exit(127);
}

static void inherit(int fd, int as, const char *what) {
  if (fd < 0 || dup2(fd, as) < 0) fail(what);
  close(fd);
}

/* Runs in the child. Limits and addresses are fixed, because programs adapt to them. */
static _Noreturn void execProgram(const char *library, int memory, int socket, char **words) {
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  personality(ADDR_NO_RANDOMIZE);
  if (setrlimit(RLIMIT_NOFILE, &(struct rlimit){MAX_FILES, MAX_FILES}) < 0) fail("cannot allow 4096 open files");
  setrlimit(RLIMIT_STACK, &(struct rlimit){STACK_SIZE, STACK_SIZE});
  setrlimit(RLIMIT_CORE, &(struct rlimit){0, 0});
  umask(077);
  close(FROM_SIMULATOR);
  close(TO_SIMULATOR);
  inherit(memory, WORLD_FD, "shared memory");
  inherit(socket, CONTROL_FD, "control socket");
  inherit(open(library, O_RDONLY), LIBRARY_FD, library);
  inherit(open("../journal", O_PATH), JOURNAL_FD, "../journal");
  char preload[32];
  snprintf(preload, sizeof preload, "/proc/self/fd/%d", LIBRARY_FD);
  setenv("LD_PRELOAD", preload, 1);
  enterSandbox();
  execv(words[0], words);
  fail(words[0]);
}

static int createWorld(uint64_t seed, const char *hostname, Cycles cycles) {
  int memory = memfd_create("world", 0);
  if (memory < 0 || ftruncate(memory, sizeof *world) < 0) fail("shared memory");
  world = mmap(NULL, sizeof *world, PROT_READ | PROT_WRITE, MAP_SHARED, memory, 0);
  if (world == MAP_FAILED) fail("shared memory");
  CONDUCTOR->pid = getpid();
  world->taskCount = 1;
  world->nextId = 100;
  world->entropy = nextRandom(&seed);
  world->schedule = nextRandom(&seed);
  world->cycles = cycles;
  snprintf(world->hostname, sizeof world->hostname, "%s", hostname);
  struct stat console;
  if (fstat(STDERR_FILENO, &console) == 0) world->consoleInode = console.st_ino;
  return memory;
}

static void launch(const char *library, int memory, char **words) {
  int sockets[2];
  if (openSocketPair(sockets) < 0) fail("control socket");
  Task *root = newTask();
  rootVirtualPid = root->virtualPid = root->virtualTid;
  root->virtualParent = 1;
  prctl(PR_SET_CHILD_SUBREAPER, 1);
  rootPid = fork();
  if (rootPid < 0) fail("fork");
  if (rootPid == 0) {
    close(sockets[0]);
    execProgram(library, memory, sockets[1], words);
  }
  root->pid = root->tid = rootPid;
  control = sockets[0];
  close(sockets[1]);
}

int main(int count, char **words) {
  if (count < 7) return personality(ADDR_NO_RANDOMIZE) < 0;
  input = fdopen(FROM_SIMULATOR, "r");
  output = fdopen(TO_SIMULATOR, "w");
  if (input == NULL || output == NULL) fail("no simulator");
  Cycles cycles = strcmp(words[4], "tick") == 0 ? CYCLES_TICK : CYCLES_FREE;
  turnLimitMillis = atoi(words[5]);
  launch(words[1], createWorld(strtoull(words[2], NULL, 10), words[3], cycles), words + 6);
  signal(SIGPIPE, SIG_IGN);
  char *body = NULL;
  /* The input ends when the simulator kills the program, and also when the simulator itself dies. */
  for (Header header; fread(&header, sizeof header, 1, input) == 1;) {
    body = resize(body, header.length);
    if (fread(body, 1, header.length, input) != header.length) break;
    body[header.length] = 0;
    handle(header, body);
  }
  endAll();
}
