/* Virtual time, as the application's clocks report it. */
#include <string.h>

#include "machine.h"

int64_t now, wallOffset, origin;

enum { PATIENCE = 8 }; /* in time slices */

static int64_t sliceFrom;
static jlong (*nanoTimeOfJvm)(JNIEnv *, jclass), (*millisOfJvm)(JNIEnv *, jclass),
    (*adjustmentOfJvm)(JNIEnv *, jclass, jlong);

void beginSlice(void) { sliceFrom = now; }

int64_t realMillis(JNIEnv *env) { return millisOfJvm(env, NULL); }

/*
 * True if the thread is loading or initializing a class. It holds internal JVM locks then, and must
 * not yield.
 */
static int holdsClass(void) {
  jvmtiFrameInfo frames[256];
  jint count = 0;
  (*ti)->GetStackTrace(ti, NULL, 0, 256, frames, &count);
  for (int i = 0; i < count; i++) {
    char *name = NULL;
    (*ti)->GetMethodName(ti, frames[i].method, &name, NULL, NULL);
    int holds = name && (!strcmp(name, "<clinit>") || !strcmp(name, "loadClass") || !strcmp(name, "findClass"));
    (*ti)->Deallocate(ti, (unsigned char *)name);
    if (holds) return 1;
  }
  return 0;
}

/*
 * Advances time, and yields after each slice so that a thread that never blocks cannot starve the
 * others. A thread that keeps spinning is scheduled less and less often. Brokers spin while they
 * have no controller, which would otherwise slow the trial down to real time.
 */
void spend(JNIEnv *env, int64_t nanos) {
  now += nanos;
  int slices = self->slices, isGreedy = slices >= PATIENCE && options.slack > 0;
  if (now - sliceFrom < (isGreedy ? SLICE / 16 : SLICE)) return;
  sliceFrom = now;
  if (holdsClass()) return;
  pthread_mutex_lock(&lock);
  self->isPreempted = 1;
  block(env, self, SLEEPING, isGreedy ? options.slack : 0);
  self->slices = slices + 1;
  pthread_mutex_unlock(&lock);
}

static jlong nanoTime(JNIEnv *env, jclass class) {
  if (!isOwn()) return nanoTimeOfJvm(env, class);
  spend(env, CLOCK_READ_COST);
  return now;
}

static jlong currentTimeMillis(JNIEnv *env, jclass class) {
  if (!isOwn()) return millisOfJvm(env, class);
  spend(env, CLOCK_READ_COST);
  return (now + wallOffset) / 1000000;
}

static jlong nanoAdjustment(JNIEnv *env, jclass class, jlong seconds) {
  if (!isOwn()) return adjustmentOfJvm(env, class, seconds);
  spend(env, CLOCK_READ_COST);
  return now + wallOffset - seconds * 1000000000LL;
}

void registerClock(JNIEnv *env) {
  *(void **)&nanoTimeOfJvm = original("JVM_NanoTime");
  *(void **)&millisOfJvm = original("JVM_CurrentTimeMillis");
  *(void **)&adjustmentOfJvm = original("JVM_GetNanoTimeAdjustment");
  replace(env, "java/lang/System", "nanoTime", "()J", nanoTime);
  replace(env, "java/lang/System", "currentTimeMillis", "()J", currentTimeMillis);
  replace(env, "jdk/internal/misc/VM", "getNanoTimeAdjustment", "(J)J", nanoAdjustment);
}

/* Charges the time of a system call. */
JNIEXPORT void JNICALL Java_kafkatrial_Machine_spend(JNIEnv *env, jclass class, jlong nanos) {
  if (isOwn()) spend(env, nanos);
}
