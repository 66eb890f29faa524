/*
 * Switches from one application thread to another. Every function here requires the lock.
 *
 * The portable way is a condition variable per thread, which costs a kernel context switch. But only
 * one application thread runs at a time, so a single kernel thread, the carrier, can run them all. It
 * adopts the next thread's stack and thread-local storage, by which the JVM identifies a thread.
 * Each thread's own kernel thread sleeps meanwhile, and is only woken so that it can exit.
 */
#include "machine.h"

static void signalTurn(Thread *t) {
  t->go = 1;
  pthread_cond_signal(&t->turn);
}

static void awaitTurn(Thread *t) {
  while (!t->go) pthread_cond_wait(&t->turn, &lock);
  t->go = 0;
}

#if HAS_IMAGES
#include <linux/futex.h>
#include <stdlib.h>
#include <sys/auxv.h>
#include <sys/syscall.h>

enum { SLEEPER_STACK = 1024, SAVED_REGISTERS = 6 };

/* An application thread, and the kernel thread that it started on. */
struct Context {
  void *threadStack;  /* the thread's stack pointer while it is not running */
  void *sleeperStack; /* the kernel thread's, while it is the carrier */
  pthread_t tls;
  int isWoken;
  Context *wakesNext;
  void *stack[SLEEPER_STACK] __attribute__((aligned(16)));
};

/* The context whose kernel thread is running application code. */
static Context *carrier;

/* Linux allows wrfsbase since 5.9. */
int canCarry(void) {
  enum { HAS_FSGSBASE = 2 };
  return (getauxval(AT_HWCAP2) & HAS_FSGSBASE) != 0;
}

/* Saves the stack pointer in `from` and continues on `to`. A new stack's function receives `argument`. */
void swapStacks(Context *argument, void **from, void *to, pthread_t tls) __attribute__((visibility("hidden")));
__asm__(".text\n"
        "swapStacks:\n"
        "  push %rbx; push %rbp; push %r12; push %r13; push %r14; push %r15\n"
        "  mov %rsp, (%rsi); mov %rdx, %rsp; wrfsbase %rcx\n"
        "  pop %r15; pop %r14; pop %r13; pop %r12; pop %rbp; pop %rbx; ret\n");

/* Bypasses glibc, because a sleeper shares its errno with a thread that may be running. */
static void futex(int *word, long operation, long value) {
  long call = SYS_futex;
  register long timeout __asm__("r10") = 0;
  __asm__ volatile("syscall" : "+a"(call) : "D"(word), "S"(operation), "d"(value), "r"(timeout) : "rcx", "r11", "memory");
}

static void wake(Context *context) {
  __atomic_store_n(&context->isWoken, 1, __ATOMIC_SEQ_CST);
  futex(&context->isWoken, FUTEX_WAKE_PRIVATE, 1);
}

/* What a kernel thread runs while it is not the carrier. When woken, it continues its own thread. */
static void sleeper(Context *context) {
  for (;;) {
    if (context->wakesNext) wake(context->wakesNext);
    context->wakesNext = NULL;
    pthread_mutex_unlock(&lock);
    while (!__atomic_exchange_n(&context->isWoken, 0, __ATOMIC_SEQ_CST)) futex(&context->isWoken, FUTEX_WAIT_PRIVATE, 0);
    pthread_mutex_lock(&lock);
    swapStacks(context, &context->sleeperStack, context->threadStack, context->tls);
  }
}

static Context *newContext(void) {
  Context *context = malloc(sizeof *context);
  if (context == NULL) die("out of memory for a thread");
  context->tls = pthread_self();
  context->isWoken = 0;
  context->wakesNext = NULL;
  /* swapStacks pops the registers and returns into sleeper, with the stack aligned as after a call. */
  void **returnAddress = &context->stack[SLEEPER_STACK - 2];
  *returnAddress = (void *)sleeper;
  context->sleeperStack = returnAddress - SAVED_REGISTERS;
  return context;
}

/* Suspends the running thread, and puts the kernel thread that was carrying it to sleep. */
static void suspend(Context *running, Context *carrying) {
  swapStacks(carrying, &running->threadStack, carrying->sleeperStack, carrying->tls);
}

void awaitFirstTurn(Thread *t) {
  if (!options.carries) { awaitTurn(t); return; }
  t->context = newContext();
  suspend(t->context, t->context);
}

void switchTo(Thread *t, Thread *next) {
  if (t == next) return;
  if (!options.carries) { signalTurn(next), awaitTurn(t); return; }
  /* The main thread and DestroyJavaVM run without waiting for a first turn. */
  if (t->context == NULL) carrier = t->context = newContext();
  swapStacks(NULL, &t->context->threadStack, next->context->threadStack, next->context->tls);
}

void switchOnExit(Context *exiting, Thread *next) {
  if (!options.carries) { if (next) signalTurn(next); return; }
  /* Move to the thread's own kernel thread first: `next` holds the lock while it waits for the exit. */
  if (exiting && exiting != carrier) {
    carrier->wakesNext = exiting;
    suspend(exiting, carrier);
  }
  free(exiting);
  if (next) wake(carrier = next->context);
}

#else

int canCarry(void) { return 0; }
void awaitFirstTurn(Thread *t) { awaitTurn(t); }
void switchTo(Thread *t, Thread *next) { signalTurn(next), awaitTurn(t); }
void switchOnExit(Context *exiting, Thread *next) { if (next) signalTurn(next); }

#endif
