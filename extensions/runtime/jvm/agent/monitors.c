/* Monitors of Java objects: synchronized, wait, notify. */
#include "machine.h"

static int blockedCount;
static jboolean (*holdsLock)(JNIEnv *, jclass, jobject);
static void (*waitOfJvm)(JNIEnv *, jobject, jlong), (*notifyOfJvm)(JNIEnv *, jobject),
    (*notifyAllOfJvm)(JNIEnv *, jobject);

/* The owner of the monitor, or NULL. */
static jthread ownerOf(jobject object) {
  jvmtiMonitorUsage usage;
  if ((*ti)->GetObjectMonitorUsage(ti, object, &usage) != JVMTI_ERROR_NONE) die("no monitor usage");
  (*ti)->Deallocate(ti, (unsigned char *)usage.waiters);
  (*ti)->Deallocate(ti, (unsigned char *)usage.notify_waiters);
  return usage.owner;
}

/*
 * Since Java 23 the JVM does not report virtual threads as monitor owners, so each records its
 * monitors before yielding.
 */
void noteMonitors(JNIEnv *env, Thread *t) {
  jint count = 0;
  if (!t->isVirtual) return;
  if ((*ti)->GetOwnedMonitorInfo(ti, NULL, &count, &t->held) != JVMTI_ERROR_NONE) die("no owned monitors");
  for (int i = 0; i < count; i++) {
    jobject object = t->held[i];
    /* The stack still lists a monitor that was released in order to wait. */
    if (holdsLock(env, NULL, object)) t->held[t->heldCount++] = (*env)->NewGlobalRef(env, object);
    (*env)->DeleteLocalRef(env, object);
  }
}

void forgetMonitors(JNIEnv *env, Thread *t) {
  if (!t->isVirtual) return;
  while (t->heldCount > 0) (*env)->DeleteGlobalRef(env, t->held[--t->heldCount]);
  (*ti)->Deallocate(ti, (unsigned char *)t->held);
}

/*
 * Returns the application thread that holds the monitor, or NULL. Free threads release theirs
 * without help.
 */
static Thread *ownHolderOf(JNIEnv *env, jobject object) {
  for (Thread *t = threads; t; t = t->next)
    for (int i = 0; i < t->heldCount; i++)
      if ((*env)->IsSameObject(env, t->held[i], object)) return t;
  jthread holder = ownerOf(object);
  Thread *owner = holder == NULL ? NULL : threadOf(env, holder);
  (*env)->DeleteLocalRef(env, holder);
  return owner != NULL && owner->own ? owner : NULL;
}

/* Makes threads runnable if the monitor that blocked them has been released. */
void wakeUnblocked(JNIEnv *env) {
  if (blockedCount == 0) return;
  for (Thread *t = threads; t; t = t->next)
    if (t->state == BLOCKED && ownHolderOf(env, t->object) == NULL) blockedCount--, enqueue(t);
}

/*
 * Called before a thread blocks on a monitor. It loops, because a third thread may take the monitor
 * first.
 */
void JNICALL onContended(jvmtiEnv *ti_, JNIEnv *env, jthread thread, jobject object) {
  if (!isOwn()) return;
  pthread_mutex_lock(&lock);
  for (Thread *owner; (owner = ownHolderOf(env, object)) != NULL;) {
    TRACE("%lld contended %d by %d\n", (long long)now, self->id, owner->id);
    jobject before = self->object;
    self->object = (*env)->NewGlobalRef(env, object);
    blockedCount++;
    block(env, self, BLOCKED, -1);
    (*env)->DeleteGlobalRef(env, self->object);
    self->object = before;
  }
  pthread_mutex_unlock(&lock);
}

/* Releases the monitor fully, and later reenters it the same number of times. */
static void waitFor(JNIEnv *env, jobject object, jlong millis) {
  if (!isOwn() || !holdsLock(env, NULL, object) || millis < 0) {
    waitOfJvm(env, object, millis);
    return;
  }
  if (throwIfInterrupted(env, self)) return;
  int depth = 0;
  while (holdsLock(env, NULL, object)) (*env)->MonitorExit(env, object), depth++;
  pthread_mutex_lock(&lock);
  self->object = (*env)->NewGlobalRef(env, object), self->notified = 0;
  block(env, self, WAITING, millis == 0 || millis > INT64_MAX / 1000000 ? -1 : millis * 1000000);
  (*env)->DeleteGlobalRef(env, self->object);
  self->object = NULL;
  pthread_mutex_unlock(&lock);
  while (depth-- > 0) (*env)->MonitorEnter(env, object);
  if (!self->notified) throwIfInterrupted(env, self);
}

int wakeWaiters(JNIEnv *env, jobject object, int all) {
  int woken = 0;
  for (;;) {
    Thread *oldest = NULL;
    for (Thread *t = threads; t; t = t->next)
      if (t->state == WAITING && (!oldest || t->since < oldest->since) &&
          (*env)->IsSameObject(env, t->object, object))
        oldest = t;
    if (!oldest) return woken;
    oldest->notified = 1;
    enqueue(oldest);
    woken++;
    if (!all) return woken;
  }
}

static int wake(JNIEnv *env, jobject object, int all) {
  if (!begun || !holdsLock(env, NULL, object)) return 0;
  pthread_mutex_lock(&lock);
  int woken = wakeWaiters(env, object, all);
  pthread_mutex_unlock(&lock);
  return woken;
}

/* Free threads use the JVM's own wait, so notify them through the JVM. */
static void notify(JNIEnv *env, jobject object) {
  if (!wake(env, object, 0)) notifyOfJvm(env, object);
}

static void notifyAll(JNIEnv *env, jobject object) {
  wake(env, object, 1);
  notifyAllOfJvm(env, object);
}

void registerMonitors(JNIEnv *env) {
  const char *object = "java/lang/Object";
  *(void **)&holdsLock = original("JVM_HoldsLock");
  *(void **)&waitOfJvm = original("JVM_MonitorWait");
  *(void **)&notifyOfJvm = original("JVM_MonitorNotify");
  *(void **)&notifyAllOfJvm = original("JVM_MonitorNotifyAll");
  replace(env, object, hasMethod(env, object, "wait0", "(J)V", 0) ? "wait0" : "wait", "(J)V", waitFor);
  replace(env, object, "notify", "()V", notify);
  replace(env, object, "notifyAll", "()V", notifyAll);
}
