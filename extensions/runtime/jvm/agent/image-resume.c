/*
 * Turns the memory of an image back into a running JVM. ../native/restore.c has mapped the memory.
 * This recreates signal handlers, open files, the sandbox and the threads. Each thread gets its old
 * thread-local storage, jumps into the signal handler in which it was stopped, and returns from it.
 */
#include "machine.h"

#if HAS_IMAGES
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "image-state.h"

static char **javaArguments;
static int javaWordCount;

char **restoredArguments(int *count) {
  *count = javaWordCount;
  return javaArguments;
}

static void reopen(const OpenFile *old) {
  const ImageHeader *header = &saved.header;
  /* A placeholder keeps the number reserved until Java closes it. */
  const char *path = old->file == NO_FILE ? "/dev/null" : header->paths + header->files[old->file].path;
  int fd = open(path, O_RDONLY);
  if (fd < 0 || (fd != old->fd && dup2(fd, old->fd) < 0)) die(RESTORE_FAILED "cannot reopen a jar");
  if (fd != old->fd) close(fd);
  if (old->offset > 0) lseek(old->fd, old->offset, SEEK_SET);
}

static int continueThread(void *stopped) {
  StoppedThread *thread = stopped;
  prctl(PR_SET_NAME, thread->name);
  _longjmp(thread->inHandler, 1);
}

/* The first thread must stay the first, because /proc/self/cwd disappears when that one exits. */
static void continueThreads(void) {
  enum {
    LIKE_PTHREAD = CLONE_VM | CLONE_FS | CLONE_FILES | CLONE_SIGHAND | CLONE_THREAD | CLONE_SYSVSEM | CLONE_SETTLS |
                   CLONE_PARENT_SETTID | CLONE_CHILD_CLEARTID
  };
  StoppedThread *first = NULL;
  for (StoppedThread *thread = saved.threads; thread < saved.threads + saved.threadCount; thread++) {
    int *tid = (int *)(thread->tls + saved.tidOffset);
    char *stack = thread->stack + sizeof thread->stack;
    if (thread->isFirst) {
      first = thread;
      *tid = (int)syscall(SYS_set_tid_address, tid);
    } else if (clone(continueThread, stack, LIKE_PTHREAD, thread, tid, thread->tls, tid) < 0) {
      die(RESTORE_FAILED "cannot start a thread");
    }
  }
  continueThread(first);
}

/* The program break is next to the restore program, which is not saved. With a page in its way, malloc uses mmap. */
static void blockProgramBreak(void) {
  uint64_t next = ((uint64_t)syscall(SYS_brk, 0) + PAGE - 1) / PAGE * PAGE;
  mmap((void *)next, PAGE, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
}

/* Runs on the restore program's stack, with the first thread's thread-local storage. */
void resumeProcess(int count, char **arguments) {
  /* Each thread gets its own signal mask back when it returns from the handler. */
  uint64_t allSignals = ~0UL;
  syscall(SYS_rt_sigprocmask, SIG_SETMASK, &allSignals, NULL, sizeof allSignals);
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  for (int i = 1; i <= SIGNALS; i++)
    if (saved.actions[i].handler) syscall(SYS_rt_sigaction, i, &saved.actions[i], NULL, sizeof allSignals);
  for (int i = 0; i < saved.openCount; i++) reopen(&saved.openFiles[i]);
  options.savesImage = 0;
  readOptions(arguments[0]);
  if (options.savesImage) blockProgramBreak();
  javaArguments = arguments + 1;
  javaWordCount = count - 1;
  /* The sandbox names the process ID and the working directory, and new threads inherit it. */
  installSandbox();
  continueThreads();
}
#endif
