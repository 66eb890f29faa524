/* Everything that depends on the CPU architecture, for x86-64. */
#pragma once
#include "../kernel/primitives.h"

#include <linux/audit.h>
#include <string.h>
#include <sys/ucontext.h>

#define MACHINE_NAME "x86_64"
#define AUDIT_ARCHITECTURE AUDIT_ARCH_X86_64
#define CPU_FEATURES "flags\t\t: fpu sse2 avx"
#define NEEDS_COUNTER_TRAP 1

#define RDTSC "\x0f\x31"
#define RDTSCP "\x0f\x01\xf9"
#define PAUSE "\xf3\x90"
#define HLT_NOP "\xf4\x90"
#define IS(code, instruction) (memcmp((const char *)(code), instruction, sizeof instruction - 1) == 0)

/* If the next instruction reads the cycle counter, carries it out with one cycle per nanosecond. */
static inline int emulateCycleCounter(mcontext_t *machine, int64_t (*nanos)(void)) {
  greg_t *registers = machine->gregs, code = registers[REG_RIP];
  if (!IS(code, RDTSC) && !IS(code, RDTSCP)) return 0;
  uint64_t cycles = nanos();
  registers[REG_RAX] = (uint32_t)cycles;
  registers[REG_RDX] = cycles >> 32;
  if (IS(code, RDTSCP)) registers[REG_RCX] = 0;
  registers[REG_RIP] += IS(code, RDTSC) ? strlen(RDTSC) : strlen(RDTSCP);
  return 1;
}

/* The registers that a spin loop leaves unchanged. */
enum { STATE_WORDS = REG_RIP + 1 };
static inline const void *stateOf(const mcontext_t *machine) { return machine->gregs; }

/* Returns the previous instruction if it is a pause on the same page, or else NULL. */
static inline char *pauseBefore(const mcontext_t *machine) {
  char *previous = (char *)machine->gregs[REG_RIP] - strlen(PAUSE);
  return machine->gregs[REG_RIP] % 4096 >= 2 && IS(previous, PAUSE) ? previous : NULL;
}

/* Replaces a pause with an instruction that faults. */
static inline void trapPause(char *pause) { memcpy(pause, HLT_NOP, strlen(HLT_NOP)); }

/* Returns false unless the next instruction is such a replacement. */
static inline int skipTrappedPause(mcontext_t *machine) {
  if (!IS(machine->gregs[REG_RIP], HLT_NOP)) return 0;
  machine->gregs[REG_RIP] += strlen(HLT_NOP);
  return 1;
}
