/* The interface to a CPU architecture. x86-64.c and arm64.c implement it, and only one of them is compiled. */
#pragma once
#include "kernel.h"

#include <sys/ucontext.h>

/* The registers of a thread that is not running, in the form in which the host passes them to a handler. */
typedef struct {
#ifdef __x86_64__
  _Alignas(64) char vectors[4096];
  size_t vectorsSize;
#endif
  ucontext_t context;
  uintptr_t threadPointer;
} Cpu;

typedef struct {
  const char *name;
  int elfMachine;
  uint32_t auditNumber;
  /* The value of AT_HWCAP, or 0 if programs ask the CPU instead. */
  uintptr_t features;
} Architecture;
extern const Architecture architecture;

/* A signal action, as the rt_sigaction call takes it. */
typedef struct {
  uintptr_t handler, flags, restorer;
  uint64_t mask;
} Action;

/* Makes the host call `handler` on the trap stack. */
void cpuHandleSignal(int signal, void (*handler)(int, siginfo_t *, ucontext_t *));
/* Makes the instructions that read real time fault. */
long cpuTrapCounters(void);
/* Rewrites the instructions in this code that read the CPU's random number generator, so that they fault. */
void cpuTrapRandom(unsigned char *code, size_t length);
/* Returns false unless the fault came from either kind of instruction, which has then been carried out. */
int cpuEmulate(Cpu *cpu, const siginfo_t *fault);
uintptr_t cpuInstructionOf(const ucontext_t *context);

void cpuReset(Cpu *cpu, uintptr_t entry, uintptr_t stack);
void cpuSave(Cpu *cpu, const ucontext_t *context);
_Noreturn void cpuResume(Cpu *cpu);
uintptr_t cpuStack(const Cpu *cpu);
void cpuSetStack(Cpu *cpu, uintptr_t stack);

void cpuArguments(const Cpu *cpu, long arguments[6]);
void cpuSetResult(Cpu *cpu, long result);
/* Moves the thread back to its system call instruction. */
void cpuRepeatCall(Cpu *cpu, long number);

/* Saves the registers and `mask` below `top`, and continues in the action's handler. */
void cpuEnterHandler(Cpu *cpu, uintptr_t top, const Action *action, const siginfo_t *info, uint64_t mask);
/* Restores what cpuEnterHandler saved, and returns the mask. */
uint64_t cpuLeaveHandler(Cpu *cpu);
