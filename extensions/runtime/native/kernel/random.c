/* All randomness comes from the seed. */
#include "kernel.h"

static uint64_t entropy, schedule;

void seedRandom(uint64_t seed) {
  entropy = nextRandom(&seed);
  schedule = nextRandom(&seed);
}

void fillRandom(void *bytes, size_t length) {
  for (size_t at = 0; at < length; at += sizeof(uint64_t)) {
    uint64_t word = nextRandom(&entropy);
    memcpy((char *)bytes + at, &word, MIN(sizeof word, length - at));
  }
}

unsigned chooseBelow(unsigned limit) { return limit > 1 ? nextRandom(&schedule) % limit : 0; }

SYSCALL(getrandom, void *bytes, size_t length) {
  fillRandom(bytes, length);
  return length;
}
