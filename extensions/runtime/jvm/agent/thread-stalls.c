/*
 * Keeps some threads from running while the others go on.
 *
 * A thread is held only at the end of a wait, so an observer finds it where a longer wait would have
 * left it. A thread that merely used up its time slice may be halfway through an update, and runs on.
 */
#include <stdlib.h>
#include <string.h>

#include "machine.h"

typedef struct Stall {
  struct Stall *next;
  int64_t id;
  int64_t share; /* of the threads, in parts per million */
} Stall;

static Stall *stalls;

/* Draws nothing from the scheduler's stream, so a stall picks the same threads whenever it starts. */
static int picks(const Stall *stall, const Thread *t) { /* SplitMix64 */
  uint64_t bits = ((options.seed << 32) + ((uint64_t)stall->id << 20) + (uint64_t)t->id) * 0x9E3779B97F4A7C15ULL;
  bits = (bits ^ bits >> 30) * 0xBF58476D1CE4E5B9ULL;
  bits = (bits ^ bits >> 27) * 0x94D049BB133111EBULL;
  return (int64_t)((bits ^ bits >> 31) % 1000000) < stall->share;
}

static void report(JNIEnv *env, const Stall *stall, const Thread *t) {
  jvmtiThreadInfo info = {0};
  if ((*ti)->GetThreadInfo(ti, t->thread, &info) != JVMTI_ERROR_NONE) die("no thread info");
  TRACE("%lld stall %d\n", (long long)now, t->id);
  sendMessage('T', stall->id, info.name, (uint32_t)strlen(info.name));
  (*ti)->Deallocate(ti, (unsigned char *)info.name);
  (*env)->DeleteLocalRef(env, info.thread_group);
  (*env)->DeleteLocalRef(env, info.context_class_loader);
}

int holdIfStalled(JNIEnv *env, Thread *t) {
  if (t->isPreempted) return 0;
  for (Stall *stall = stalls; stall; stall = stall->next) {
    if (!picks(stall, t)) continue;
    t->state = STALLED, t->ticket = stall->id;
    report(env, stall, t);
    return 1;
  }
  return 0;
}

static void endStall(int64_t id) {
  Stall **place = &stalls;
  while (*place && (*place)->id != id) place = &(*place)->next;
  Stall *ended = *place;
  if (ended) *place = ended->next;
  free(ended);
  for (Thread *t = threads; t; t = t->next)
    if (t->state == STALLED && t->ticket == id) enqueue(t);
}

void receiveStall(int64_t id, uint32_t length) {
  if (length == 0) { endStall(id); return; }
  Stall *stall = malloc(sizeof *stall);
  if (stall == NULL) die("out of memory for a stall");
  *stall = (Stall){.next = stalls, .id = id};
  take(&stall->share, sizeof stall->share);
  stalls = stall;
}
