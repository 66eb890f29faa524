/* The scheduler: thread start and exit, blocking and waking. */
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "machine.h"

pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
__thread Thread *self;
Thread *threads;
int begun;
uint64_t steps;

static pthread_cond_t arrival = PTHREAD_COND_INITIALIZER;
static Thread *first, *last; /* the run queue */
static Thread *destroyer;    /* ends the JVM after the last application thread */
static Thread *terminator;   /* waits for SIGTERM */
static Thread *unused;       /* the free list */
static jobject dying;
static int threadCount, userThreads, ending, isTerminated;
static int64_t turnStart;    /* when the simulator last sent the time */
static uint64_t randomState;
static jfieldID interruptedField;
static int sleepsInNanos;
static void (*startOfJvm)(JNIEnv *, jobject), (*yieldOfJvm)(JNIEnv *, jclass), (*interruptOfJvm)(JNIEnv *, jobject),
    (*sleepOfJvm)(JNIEnv *, jclass, jlong);

void enqueue(Thread *t) {
  t->state = RUNNABLE, t->deadline = -1, t->queued = NULL;
  if (first) last->queued = t; else first = t;
  last = t;
}

static uint64_t draw(void) { /* xorshift64* */
  randomState ^= randomState >> 12, randomState ^= randomState << 25, randomState ^= randomState >> 27;
  return randomState * 2685821657736338717ULL;
}

static Thread *dequeue(void) {
  uint64_t count = 0;
  for (Thread *t = first; t; t = t->queued) count++;
  uint64_t place = options.shuffles && count > 1 ? draw() % count : 0;
  Thread *before = NULL, *t = first;
  while (place-- > 0) before = t, t = t->queued;
  if (before) before->queued = t->queued; else first = t->queued;
  if (last == t) last = before;
  return t;
}

void wakeNetwork(int selector) {
  for (Thread *t = threads; t; t = t->next)
    if (t->state == NETWORK && (selector == 0 || t->selector == 0 || t->selector == selector)) enqueue(t);
}

/* Wakes the threads whose deadlines have passed, in deadline order. */
static void wakeDue(void) {
  for (;;) {
    Thread *due = NULL;
    for (Thread *t = threads; t; t = t->next)
      if (t->deadline >= 0 && t->deadline <= now &&
          (!due || t->deadline < due->deadline || (t->deadline == due->deadline && t->since < due->since)))
        due = t;
    if (!due) return;
    enqueue(due);
  }
}

/* Hands control to the simulator and waits for the next turn. */
static void idle(void) {
  int64_t until = first ? now : -1;
  for (Thread *t = threads; t; t = t->next)
    if (t->deadline >= 0 && (until < 0 || t->deadline < until)) until = t->deadline;
  awaitInput(until);
  turnStart = now;
}

static void endTurn(JNIEnv *env) {
  observeTurn(env);
  idle();
}

/* Lets the simulation advance at least once per slice, even while a thread is polling for input. */
static Thread *choose(JNIEnv *env) {
  if (now - turnStart >= SLICE) endTurn(env);
  for (;;) {
    wakeDue();
    wakeUnblocked(env);
    while (first) {
      Thread *next = dequeue();
      if (!holdIfStalled(env, next)) return next;
    }
    endTurn(env);
  }
}

static void beginTurn(Thread *t) {
  t->state = RUNNING, t->isPreempted = 0;
  steps++;
  beginSlice();
  TRACE("%lld run %d\n", (long long)now, t->id);
}

/* Waits until an exited thread is visibly dead before another one runs. */
static void settleDying(JNIEnv *env) {
  if (!dying) return;
  for (;;) {
    jint state = 0;
    (*ti)->GetThreadState(ti, dying, &state);
    if (state & JVMTI_THREAD_STATE_TERMINATED) break;
    usleep(20);
  }
  (*env)->DeleteGlobalRef(env, dying);
  dying = NULL;
}

/* Yields to another thread. This thread's state records what it is waiting for. */
static void handOver(JNIEnv *env, Thread *t) {
  noteMonitors(env, t);
  switchTo(t, choose(env));
  beginTurn(t);
  forgetMonitors(env, t);
  settleDying(env);
}

/* Rounds a deadline up, so that nearby waits end together. A wait grows by at most a sixteenth. */
static int64_t withSlack(int64_t deadline, int64_t nanos) {
  int64_t grid = 1;
  while (grid * 2 <= options.slack && grid * 32 <= nanos) grid *= 2;
  return (deadline + grid - 1) / grid * grid;
}

void block(JNIEnv *env, Thread *t, State state, int64_t nanos) {
  t->state = state, t->since = ++steps, t->slices = 0;
  t->deadline = nanos < 0 || nanos > INT64_MAX / 2 - now ? -1 : withSlack(now + nanos, nanos);
  handOver(env, t);
}

/* Threads are allocated side by side, because every switch scans all of them. */
static Thread *allocate(void) {
  enum { BATCH = 64 };
  if (unused == NULL) {
    unused = calloc(BATCH, sizeof *unused);
    if (unused == NULL) die("out of memory for a thread");
    for (int i = 0; i + 1 < BATCH; i++) unused[i].next = &unused[i + 1];
  }
  Thread *t = unused;
  unused = t->next;
  return memset(t, 0, sizeof *t);
}

static Thread *create(JNIEnv *env, jthread thread, int own) {
  Thread *t = allocate();
  pthread_condattr_t attributes;
  pthread_condattr_init(&attributes);
  pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC);
  pthread_cond_init(&t->turn, &attributes);
  t->own = own, t->deadline = -1, t->state = DEAD, t->thread = (*env)->NewGlobalRef(env, thread);
  if (!own) return t;
  t->id = ++threadCount;
  Thread **end = &threads;
  while (*end) end = &(*end)->next;
  *end = t;
  return t;
}

static void forget(JNIEnv *env, Thread *t) {
  Thread **place = &threads;
  while (*place != t) place = &(*place)->next;
  *place = t->next;
  (*env)->DeleteGlobalRef(env, t->thread);
  pthread_cond_destroy(&t->turn);
  t->next = unused, unused = t;
}

/* Returns NULL if the thread is not running. */
Thread *threadOf(JNIEnv *env, jthread thread) {
  void *known = NULL;
  if ((*ti)->GetThreadLocalStorage(ti, thread, &known) != JVMTI_ERROR_NONE) return NULL;
  if (known == NULL) {
    if (thread == NULL) (*ti)->GetCurrentThread(ti, &thread);
    known = create(env, thread, 0);
    (*ti)->SetThreadLocalStorage(ti, thread, known);
  }
  return known;
}

Thread *me(JNIEnv *env) {
  if (self == NULL) {
    pthread_mutex_lock(&lock);
    self = threadOf(env, NULL);
    pthread_mutex_unlock(&lock);
  }
  return self;
}

int isInterrupted(JNIEnv *env, Thread *t) { return (*env)->GetBooleanField(env, t->thread, interruptedField); }

int throwIfInterrupted(JNIEnv *env, Thread *t) {
  if (!isInterrupted(env, t)) return 0;
  (*env)->SetBooleanField(env, t->thread, interruptedField, 0);
  (*env)->ThrowNew(env, (*env)->FindClass(env, "java/lang/InterruptedException"), NULL);
  return 1;
}

/* ---- native methods ---- */

static void parkFree(JNIEnv *env, Thread *t, jboolean absolute, jlong time) {
  struct timespec at;
  clock_gettime(CLOCK_MONOTONIC, &at);
  int64_t nanos = absolute ? (time - realMillis(env)) * 1000000 : time == 0 ? 3600000000000LL : time;
  if (nanos < 0) nanos = 0;
  at.tv_sec += nanos / 1000000000, at.tv_nsec += nanos % 1000000000;
  if (at.tv_nsec >= 1000000000) at.tv_sec++, at.tv_nsec -= 1000000000;
  if (t->permit || isInterrupted(env, t)) return;
  t->state = PARKED;
  pthread_cond_timedwait(&t->turn, &lock, &at);
}

static void park(JNIEnv *env, jobject unsafe, jboolean absolute, jlong time) {
  Thread *t = me(env);
  pthread_mutex_lock(&lock);
  if (!t->own) parkFree(env, t, absolute, time);
  else if (!t->permit && !isInterrupted(env, t)) {
    int64_t nanos = absolute ? time * 1000000 - (now + wallOffset) : time == 0 ? -1 : time;
    if (absolute && nanos < 0) nanos = 0;
    block(env, t, PARKED, nanos);
  }
  t->permit = 0;
  pthread_mutex_unlock(&lock);
}

static void unpark(JNIEnv *env, jobject unsafe, jobject thread) {
  if (thread == NULL) return;
  me(env);
  pthread_mutex_lock(&lock);
  Thread *t = threadOf(env, thread);
  int free = t != NULL && !t->own;
  if (t != NULL) {
    t->permit = 1;
    if (free) pthread_cond_signal(&t->turn);
    else if (t->state == PARKED || t->state == NETWORK) enqueue(t);
  }
  pthread_mutex_unlock(&lock);
  if (free) interruptOfJvm(env, thread); /* it may still be in the JVM's own park */
}

static void interrupt(JNIEnv *env, jobject thread) {
  me(env);
  pthread_mutex_lock(&lock);
  Thread *t = threadOf(env, thread);
  if (t != NULL && !t->own) pthread_cond_signal(&t->turn);
  if (t != NULL && t->own &&
      (t->state == PARKED || t->state == NETWORK || t->state == WAITING || t->state == SLEEPING))
    enqueue(t);
  pthread_mutex_unlock(&lock);
  interruptOfJvm(env, thread);
}

static void sleepFor(JNIEnv *env, jclass class, jlong time) {
    /* The JVM rejects a negative time. */
  if (!isOwn() || time < 0) { sleepOfJvm(env, class, time); return; }
  if (throwIfInterrupted(env, self)) return;
  pthread_mutex_lock(&lock);
  block(env, self, SLEEPING, sleepsInNanos ? time : time > INT64_MAX / 1000000 ? -1 : time * 1000000);
  pthread_mutex_unlock(&lock);
  throwIfInterrupted(env, self);
}

static void yield(JNIEnv *env, jclass class) {
  if (!isOwn()) { yieldOfJvm(env, class); return; }
  pthread_mutex_lock(&lock);
  now += CLOCK_READ_COST;
  self->isPreempted = 1;
  enqueue(self);
  handOver(env, self);
  pthread_mutex_unlock(&lock);
}

static void start(JNIEnv *env, jobject thread) {
  char *signature = NULL;
  (*ti)->GetClassSignature(ti, (*env)->GetObjectClass(env, thread), &signature, NULL);
  int free = strstr(signature, "InnocuousThread") != NULL; /* the JDK's own, such as cleaners */
  int isVirtual = strstr(signature, "BoundVirtualThread") != NULL;
  (*ti)->Deallocate(ti, (unsigned char *)signature);
  if (!isOwn() || free) { startOfJvm(env, thread); return; }
  observeStart(env, thread);
  jvmtiThreadInfo info = {0};
  if ((*ti)->GetThreadInfo(ti, thread, &info) != JVMTI_ERROR_NONE) die("no thread info");
  pthread_mutex_lock(&lock);
  Thread *t = create(env, thread, 1);
  t->daemon = info.is_daemon, t->isVirtual = isVirtual;
  TRACE("%lld start %d %s\n", (long long)now, t->id, info.name);
  (*ti)->Deallocate(ti, (unsigned char *)info.name);
  pthread_mutex_unlock(&lock);
  startOfJvm(env, thread);
  jthrowable thrown = (*env)->ExceptionOccurred(env);
  pthread_mutex_lock(&lock);
  if (thrown != NULL) { /* started twice, or no memory */
    (*env)->ExceptionClear(env);
    forget(env, t);
    (*env)->Throw(env, thrown);
  } else {
    while (!t->arrived) pthread_cond_wait(&arrival, &lock);
    if (!t->daemon) userThreads++;
    enqueue(t);
  }
  pthread_mutex_unlock(&lock);
}

/* ---- JVMTI events ---- */

void JNICALL onThreadStart(jvmtiEnv *ti_, JNIEnv *env, jthread thread) {
  if (!begun) return;
  pthread_mutex_lock(&lock);
  for (Thread *t = threads; t && self == NULL; t = t->next) {
    if (t->arrived || !(*env)->IsSameObject(env, t->thread, thread)) continue;
    self = t;
    (*ti)->SetThreadLocalStorage(ti, thread, t);
    t->arrived = 1;
    pthread_cond_broadcast(&arrival);
    awaitFirstTurn(t);
    beginTurn(t);
    settleDying(env);
  }
  if (self == NULL) {
    jvmtiThreadInfo info = {0};
    (*ti)->GetThreadInfo(ti, thread, &info);
    if (info.name && strcmp(info.name, "DestroyJavaVM") == 0) {
      /* The main thread has returned from main, and will end the JVM after the other threads exit. */
      self = destroyer = create(env, thread, 1);
      (*ti)->SetThreadLocalStorage(ti, thread, destroyer);
      destroyer->arrived = 1, destroyer->daemon = 1;
      pthread_cond_broadcast(&arrival);
    }
    (*ti)->Deallocate(ti, (unsigned char *)info.name);
  }
  pthread_mutex_unlock(&lock);
}

void JNICALL onThreadEnd(jvmtiEnv *ti_, JNIEnv *env, jthread thread) {
  if (!isOwn() || self == destroyer) return;
  Thread *t = self;
  pthread_mutex_lock(&lock);
  TRACE("%lld end %d\n", (long long)now, t->id);
  t->state = DEAD, t->deadline = -1;
  if (!t->daemon) userThreads--;
  settleDying(env);
  dying = (*env)->NewGlobalRef(env, thread);
  wakeWaiters(env, thread, 1); /* the threads that are joining it */
  int isMain = t->id == 1;
  Context *context = t->context;
  (*ti)->SetThreadLocalStorage(ti, thread, NULL);
  forget(env, t);
  self = NULL;
  if (userThreads > 0 || ending) switchOnExit(context, choose(env));
  else {
    switchOnExit(context, NULL);
    ending = 1;
    while (!destroyer && !isMain) pthread_cond_wait(&arrival, &lock);
    if (destroyer) destroyer->state = RUNNING;
  }
  pthread_mutex_unlock(&lock);
}

void registerThreads(JNIEnv *env) {
  const char *thread = "java/lang/Thread", *unsafe = "jdk/internal/misc/Unsafe";
  *(void **)&startOfJvm = original("JVM_StartThread");
  *(void **)&yieldOfJvm = original("JVM_Yield");
  *(void **)&interruptOfJvm = original("JVM_Interrupt");
  interruptedField = (*env)->GetFieldID(env, (*env)->FindClass(env, thread), "interrupted", "Z");
  replace(env, unsafe, "park", "(ZJ)V", park);
  replace(env, unsafe, "unpark", "(Ljava/lang/Object;)V", unpark);
  replace(env, thread, "start0", "()V", start);
  replace(env, thread, "interrupt0", "()V", interrupt);
  replace(env, thread, hasMethod(env, thread, "yield0", "()V", 1) ? "yield0" : "yield", "()V", yield);
  const char *names[] = {"sleepNanos0", "sleep0", "sleep"};
  int found = 0;
  while (!hasMethod(env, thread, names[found], "(J)V", 1)) found++;
  sleepsInNanos = found < 2;
  /* Java 21 takes nanoseconds but still uses the old function name. */
  *(void **)&sleepOfJvm = original(found == 0 ? "JVM_SleepNanos" : "JVM_Sleep");
  replace(env, thread, names[found], "(J)V", sleepFor);
}

void beginThreads(JNIEnv *env) {
  jthread thread;
  (*ti)->GetCurrentThread(ti, &thread);
  randomState = options.seed * 2 + 1;
  pthread_mutex_lock(&lock);
  Thread *t = create(env, thread, 1);
  t->arrived = 1, t->state = RUNNING;
  (*ti)->SetThreadLocalStorage(ti, thread, t);
  userThreads = 1, self = t, begun = 1;
  idle(); /* gets the current time */
  pthread_mutex_unlock(&lock);
}

void resumeThreads(void) {
  enum { GRID_BITS = 30 }; /* keeps deadlines with slack aligned to the simulator's time */
  pthread_mutex_lock(&lock);
  randomState = options.seed * 2 + 1;
  now = origin = ((now >> GRID_BITS) + 1) << GRID_BITS;
  idle(); /* gets the current time */
  beginSlice();
  pthread_mutex_unlock(&lock);
}

void terminate(void) {
  isTerminated = 1;
  if (terminator && terminator->state == PARKED) enqueue(terminator);
}

/* Blocks until the simulator sends SIGTERM. */
JNIEXPORT void JNICALL Java_kafkatrial_Machine_awaitTermination(JNIEnv *env, jclass class) {
  Thread *t = me(env);
  pthread_mutex_lock(&lock);
  terminator = t;
  while (!isTerminated) block(env, t, PARKED, -1);
  pthread_mutex_unlock(&lock);
}

/*
 * Blocks until one of the selector's sockets has an event, the thread is unparked, or the timeout
 * expires.
 */
JNIEXPORT void JNICALL Java_kafkatrial_Machine_await(JNIEnv *env, jclass class, jlong nanos, jint selector) {
  Thread *t = me(env);
  if (!t->own) die("an internal JDK thread is waiting on the network");
  pthread_mutex_lock(&lock);
  t->selector = selector;
  if (!t->permit && !isInterrupted(env, t)) block(env, t, NETWORK, nanos);
  t->permit = 0;
  pthread_mutex_unlock(&lock);
}
