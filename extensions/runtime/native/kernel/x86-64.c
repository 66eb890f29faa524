/* Everything that depends on the CPU architecture, for x86-64. */
#include "tasks.h"

#include <asm/prctl.h>
#include <elf.h>
#include <linux/audit.h>
#include <sys/prctl.h>

#define REGISTER(cpu, name) ((cpu)->context.uc_mcontext.gregs[REG_##name])

enum { HAS_RESTORER = 0x04000000, RED_ZONE = 128, DIRECTION_AND_TRAP_FLAGS = 0x500 };
/* The offset at which the saved vector registers state their size. */
enum { VECTORS_SIZE_AT = 468 };
#define USER_SEGMENTS 0x002b000000000033
/* The part of a ucontext_t that Linux uses. It ends with 64 bits of the signal mask. */
#define CONTEXT_SIZE (offsetof(ucontext_t, uc_sigmask) + 8)

const Architecture architecture = {"x86_64", EM_X86_64, AUDIT_ARCH_X86_64, 0};

/* The top of a signal handler's stack. */
typedef struct {
  uintptr_t restorer;
  ucontext_t context;
  siginfo_t info;
} Frame;

void returnFromSignal(void);
__asm__(".text\n"
        ".globl _start\n"
        "_start: mov %rsp, %rdi\n call boot\n"
        "returnFromSignal: mov $15, %eax\n syscall\n hlt");

void *memcpy(void *to, const void *from, size_t length) {
  void *at = to;
  __asm__ volatile("rep movsb" : "+D"(at), "+S"(from), "+c"(length) : : "memory");
  return to;
}

void *memset(void *to, int byte, size_t length) {
  void *at = to;
  __asm__ volatile("rep stosb" : "+D"(at), "+c"(length) : "a"(byte) : "memory");
  return to;
}

void cpuHandleSignal(int signal, void (*handler)(int, siginfo_t *, ucontext_t *)) {
  uintptr_t flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER | SA_RESTART | HAS_RESTORER;
  Action action = {(uintptr_t)handler, flags, (uintptr_t)returnFromSignal, 0};
  HOST(rt_sigaction, signal, &action, NULL, sizeof action.mask);
}

long cpuTrapCounters(void) { return HOST(prctl, PR_SET_TSC, PR_TSC_SIGSEGV); }

/* RDRAND and RDSEED start with these two bytes. An invalid opcode replaces the first one. */
enum { ESCAPE = 0x0f, RANDOM_GROUP = 0xc7, INVALID = 0x06 };

void cpuTrapRandom(unsigned char *code, size_t length) {
  for (unsigned char *at = code; at + 3 < code + length; at++) {
    if (at[0] != ESCAPE || at[1] != RANDOM_GROUP || at[2] < 0xf0 || at[2] == 0xff) continue;
    /* The next instruction stores the number or tests the carry flag. Anything else may be data. */
    if (at[3] == 0x89 || at[3] == 0x72 || at[3] == 0x73 || at[3] == ESCAPE) at[0] = INVALID;
  }
}

static int emulateRandom(Cpu *cpu) {
  enum { CARRY = 1, ARITHMETIC_FLAGS = 0x8d5 };
  static const int targets[] = {REG_RAX, REG_RCX, REG_RDX, REG_RBX, REG_RSP, REG_RBP, REG_RSI, REG_RDI};
  const unsigned char *code = (const unsigned char *)REGISTER(cpu, RIP);
  int prefix = (*code & 0xf0) == 0x40 ? *code++ : 0;
  if (code[0] != INVALID || code[1] != RANDOM_GROUP) return 0;
  uint64_t number = 0;
  fillRandom(&number, prefix & 8 ? 8 : 4);
  cpu->context.uc_mcontext.gregs[prefix & 1 ? REG_R8 + code[2] % 8 : targets[code[2] % 8]] = number;
  REGISTER(cpu, EFL) = (REGISTER(cpu, EFL) & ~ARITHMETIC_FLAGS) | CARRY;
  REGISTER(cpu, RIP) = (greg_t)code + 3;
  return 1;
}

int cpuEmulate(Cpu *cpu, const siginfo_t *fault) {
  if (fault->si_signo == SIGILL) return emulateRandom(cpu);
  if (fault->si_signo != SIGSEGV || fault->si_code != SI_KERNEL) return 0;
  const char *code = (const char *)REGISTER(cpu, RIP);
  const char *afterRdtsc = afterPrefix(code, "\x0f\x31"), *afterRdtscp = afterPrefix(code, "\x0f\x01\xf9");
  if (afterRdtsc == NULL && afterRdtscp == NULL) return 0;
  uint64_t cycles = readClock();
  REGISTER(cpu, RAX) = (uint32_t)cycles;
  REGISTER(cpu, RDX) = cycles >> 32;
  if (afterRdtscp) REGISTER(cpu, RCX) = 0;
  REGISTER(cpu, RIP) = (greg_t)(afterRdtsc ? afterRdtsc : afterRdtscp);
  return 1;
}

uintptr_t cpuInstructionOf(const ucontext_t *context) { return context->uc_mcontext.gregs[REG_RIP]; }

void cpuReset(Cpu *cpu, uintptr_t entry, uintptr_t stack) {
  memset(cpu, 0, sizeof *cpu);
  cpu->context.uc_stack = (stack_t){.ss_sp = (void *)TRAP_STACK, .ss_size = TRAP_STACK_SIZE};
  REGISTER(cpu, CSGSFS) = USER_SEGMENTS;
  REGISTER(cpu, RIP) = entry;
  REGISTER(cpu, RSP) = stack;
}

void cpuSave(Cpu *cpu, const ucontext_t *context) {
  const char *vectors = (const char *)context->uc_mcontext.fpregs;
  cpu->vectorsSize = *(const uint32_t *)(vectors + VECTORS_SIZE_AT);
  if (cpu->vectorsSize > sizeof cpu->vectors) unsupported("runs on a CPU with too many vector registers");
  memcpy(cpu->vectors, vectors, cpu->vectorsSize);
  memcpy(&cpu->context, context, CONTEXT_SIZE);
}

/* Returning from a signal is the only way to load all registers at once. */
void cpuResume(Cpu *cpu) {
  if (here->threadPointer != cpu->threadPointer) HOST(arch_prctl, ARCH_SET_FS, cpu->threadPointer);
  here->threadPointer = cpu->threadPointer;
  cpu->context.uc_mcontext.fpregs = cpu->vectorsSize ? (void *)cpu->vectors : NULL;
  __asm__ volatile("mov %0, %%rsp\n jmp returnFromSignal" : : "r"(&cpu->context) : "memory");
  __builtin_unreachable();
}

uintptr_t cpuStack(const Cpu *cpu) { return REGISTER(cpu, RSP); }
void cpuSetStack(Cpu *cpu, uintptr_t stack) { REGISTER(cpu, RSP) = stack; }

void cpuArguments(const Cpu *cpu, long arguments[6]) {
  static const int order[] = {REG_RDI, REG_RSI, REG_RDX, REG_R10, REG_R8, REG_R9};
  for (int i = 0; i < 6; i++) arguments[i] = cpu->context.uc_mcontext.gregs[order[i]];
}

void cpuSetResult(Cpu *cpu, long result) { REGISTER(cpu, RAX) = result; }

void cpuRepeatCall(Cpu *cpu, long number) {
  REGISTER(cpu, RAX) = number;
  REGISTER(cpu, RIP) -= 2;
}

void cpuEnterHandler(Cpu *cpu, uintptr_t top, const Action *action, const siginfo_t *info, uint64_t mask) {
  void *vectors = memcpy((void *)((top - RED_ZONE - cpu->vectorsSize) & -64ul), cpu->vectors, cpu->vectorsSize);
  Frame *frame = (Frame *)((((uintptr_t)vectors - sizeof *frame) & -16ul) - 8);
  *frame = (Frame){.restorer = action->restorer, .context.uc_mcontext = cpu->context.uc_mcontext, .info = *info};
  frame->context.uc_mcontext.fpregs = vectors;
  memcpy(&frame->context.uc_sigmask, &mask, sizeof mask);
  REGISTER(cpu, RIP) = action->handler;
  REGISTER(cpu, RSP) = (greg_t)frame;
  REGISTER(cpu, RDI) = info->si_signo;
  REGISTER(cpu, RSI) = (greg_t)&frame->info;
  REGISTER(cpu, RDX) = (greg_t)&frame->context;
  REGISTER(cpu, RAX) = 0;
  REGISTER(cpu, EFL) &= ~DIRECTION_AND_TRAP_FLAGS;
}

uint64_t cpuLeaveHandler(Cpu *cpu) {
  const ucontext_t *saved = (const ucontext_t *)REGISTER(cpu, RSP);
  cpu->context.uc_mcontext = saved->uc_mcontext;
  memcpy(cpu->vectors, saved->uc_mcontext.fpregs, cpu->vectorsSize);
  return *(const uint64_t *)&saved->uc_sigmask;
}

SYSCALL(arch_prctl, int operation, uintptr_t value) {
  if (operation == ARCH_SET_FS) current->cpu.threadPointer = value;
  else if (operation == ARCH_GET_FS) *(uintptr_t *)value = current->cpu.threadPointer;
  else return -EINVAL;
  return 0;
}

/* Architectures differ in the order of these arguments. */
SYSCALL(clone, unsigned long flags, uintptr_t stack, int *parentsCopy, int *childsCopy, uintptr_t threadPointer) {
  return cloneTask(flags, stack, parentsCopy, childsCopy, threadPointer);
}
