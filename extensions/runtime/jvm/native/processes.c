/*
 * A Node addon that starts processes cheaply and keeps them on one core. See ../native-processes.ts.
 *
 * Node starts a process with fork, which copies its page tables and then makes it fault on every page
 * that it writes. That took a tenth of a trial on restored JVMs. vfork has neither cost.
 */
#include <errno.h>
#include <fcntl.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

/* Node-API has a stable ABI. Declaring the few functions here avoids depending on Node's headers. */
typedef struct Env *Env;
typedef struct Value *Value;
typedef struct Call *Call;
int napi_get_cb_info(Env, Call, size_t *count, Value *arguments, Value *self, void **data);
int napi_get_buffer_info(Env, Value, void **bytes, size_t *length);
int napi_create_function(Env, const char *name, size_t length, Value (*)(Env, Call), void *data, Value *result);
int napi_set_named_property(Env, Value object, const char *name, Value);
int napi_throw_error(Env, const char *code, const char *message);

enum { MAX_WORDS = 256, INPUT_FD = 3, OUTPUT_FD = 4, CANNOT_RUN = 127 };

/* The caller's Int32Array. */
typedef struct Child { int32_t pid, reader, writer; } Child;

static void *bufferArgument(Env env, Call call, size_t index, size_t *length) {
  Value arguments[2];
  size_t count = 2;
  void *bytes = NULL;
  napi_get_cb_info(env, call, &count, arguments, NULL, NULL);
  napi_get_buffer_info(env, arguments[index], &bytes, length);
  return bytes;
}

/* Runs in the child, which shares the parent's memory until it calls execve. */
static _Noreturn void become(char **words, int input, int output) {
  static char *const environment[] = {"PATH=/usr/bin:/bin", NULL};
  /* Keep terminal signals from reaching it. */
  setsid();
  /* Copy the pipes first, because they may have the numbers that are about to be replaced. */
  input = fcntl(input, F_DUPFD_CLOEXEC, OUTPUT_FD + 1);
  output = fcntl(output, F_DUPFD_CLOEXEC, OUTPUT_FD + 1);
  int nothing = open("/dev/null", O_RDONLY | O_CLOEXEC);
  int console = open(words[1], O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0600);
  int isReady = chdir(words[0]) == 0 && dup2(nothing, 0) == 0 && dup2(console, 1) == 1 && dup2(console, 2) == 2 &&
                dup2(input, INPUT_FD) == INPUT_FD && dup2(output, OUTPUT_FD) == OUTPUT_FD;
  /* Node's handlers must not run here, so reset them before unblocking signals. */
  for (int number = 1; number < SIGRTMIN; number++) signal(number, SIG_DFL);
  sigset_t none;
  sigemptyset(&none);
  sigprocmask(SIG_SETMASK, &none, NULL);
  if (isReady) execve(words[2], words + 2, environment);
  _exit(CANNOT_RUN);
}

static pid_t launch(char **words, int input, int output) {
  sigset_t all, before;
  sigfillset(&all);
  pthread_sigmask(SIG_SETMASK, &all, &before);
  pid_t pid = vfork();
  if (pid == 0) become(words, input, output);
  pthread_sigmask(SIG_SETMASK, &before, NULL);
  return pid;
}

/* start(child, text): `text` has the working directory, the console file and the command, each ending in NUL. */
static Value start(Env env, Call call) {
  size_t length, count = 0;
  Child *child = bufferArgument(env, call, 0, &length);
  char *text = bufferArgument(env, call, 1, &length), *words[MAX_WORDS + 1] = {0};
  for (char *word = text; word < text + length && count < MAX_WORDS; word += strlen(word) + 1) words[count++] = word;
  int input[2] = {-1, -1}, output[2] = {-1, -1};
  errno = E2BIG;
  int isReady = count < MAX_WORDS && pipe2(input, O_CLOEXEC) == 0 && pipe2(output, O_CLOEXEC) == 0;
  *child = (Child){isReady ? launch(words, input[0], output[1]) : -1, output[0], input[1]};
  if (child->pid < 0) {
    napi_throw_error(env, NULL, strerror(errno));
    close(output[0]), close(input[1]);
  }
  close(input[0]), close(output[1]);
  return NULL;
}

/* stop(child): kills the child and waits for it. Its ID cannot have been reused, because only this reaps it. */
static Value stop(Env env, Call call) {
  size_t length;
  Child *child = bufferArgument(env, call, 0, &length);
  if (child->pid <= 0) return NULL;
  kill(child->pid, SIGKILL);
  while (waitpid(child->pid, NULL, 0) < 0 && errno == EINTR) {}
  close(child->reader), close(child->writer);
  *child = (Child){-1, -1, -1};
  return NULL;
}

static __thread cpu_set_t allowedCores;
static __thread int pins;

/* pin(): keeps this thread, and the processes that it starts, on its current core. Calls nest. */
static Value pin(Env env, Call call) {
  if (pins++ > 0) return NULL;
  int core = sched_getcpu();
  CPU_ZERO(&allowedCores);
  if (core < 0 || sched_getaffinity(0, sizeof allowedCores, &allowedCores) != 0) return NULL;
  cpu_set_t one;
  CPU_ZERO(&one);
  CPU_SET(core, &one);
  sched_setaffinity(0, sizeof one, &one);
  return NULL;
}

static Value unpin(Env env, Call call) {
  if (--pins == 0 && CPU_COUNT(&allowedCores) > 0) sched_setaffinity(0, sizeof allowedCores, &allowedCores);
  return NULL;
}

Value napi_register_module_v1(Env env, Value exports) {
  static const struct { const char *name; Value (*function)(Env, Call); } functions[] = {
    {"start", start}, {"stop", stop}, {"pin", pin}, {"unpin", unpin},
  };
  for (size_t i = 0; i < sizeof functions / sizeof *functions; i++) {
    Value function;
    napi_create_function(env, functions[i].name, SIZE_MAX, functions[i].function, NULL, &function);
    napi_set_named_property(env, exports, functions[i].name, function);
  }
  return exports;
}
