/* Everything that depends on the CPU architecture, for arm64. */
#include "tasks.h"

#include <elf.h>
#include <linux/audit.h>
#include <sys/prctl.h>

#define MACHINE(cpu) ((cpu)->context.uc_mcontext)

enum { HAS_RESTORER = 0x04000000, INSTRUCTION = 4, FRAME_POINTER = 29, LINK = 30, BRANCH_TYPE = 3 << 10 };
/* Every CPU has these two features. Without the others, libraries choose the same code on every host. */
enum { FLOATING_POINT = 1, VECTORS = 2 };

const Architecture architecture = {"aarch64", EM_AARCH64, AUDIT_ARCH_AARCH64, FLOATING_POINT | VECTORS};

/* The top of a signal handler's stack. Unwinders rely on this layout. */
typedef struct {
  siginfo_t info;
  ucontext_t context;
  uintptr_t framePointer, link;
} Frame;

/* Programs expect the vDSO to end a handler. The copy for them is outside the kernel's code, so that it traps. */
void returnFromSignal(void), returnFromProgramsSignal(void);
__asm__(".text\n"
        ".globl _start, memcpy, memset\n"
        "_start: mov x0, sp\n bl boot\n"
        "returnFromSignal: mov x8, 139\n svc 0\n"
        "memcpy: mov x3, x0\n"
        "1: cmp x2, 16\n b.lo 2f\n ldp x4, x5, [x1], 16\n stp x4, x5, [x3], 16\n sub x2, x2, 16\n b 1b\n"
        "2: cbz x2, 3f\n ldrb w4, [x1], 1\n strb w4, [x3], 1\n sub x2, x2, 1\n b 2b\n"
        "3: ret\n"
        "memset: mov x3, x0\n dup v0.16b, w1\n"
        "1: cmp x2, 16\n b.lo 2f\n str q0, [x3], 16\n sub x2, x2, 16\n b 1b\n"
        "2: cbz x2, 3f\n strb w1, [x3], 1\n sub x2, x2, 1\n b 2b\n"
        "3: ret\n"
        ".pushsection .trapped, \"ax\"\n .balign 4\n nop\n"
        "returnFromProgramsSignal: mov x8, 139\n svc 0\n"
        ".popsection");

void cpuHandleSignal(int signal, void (*handler)(int, siginfo_t *, ucontext_t *)) {
  uintptr_t flags = SA_SIGINFO | SA_ONSTACK | SA_NODEFER | SA_RESTART | HAS_RESTORER;
  Action action = {(uintptr_t)handler, flags, (uintptr_t)returnFromSignal, 0};
  HOST(rt_sigaction, signal, &action, NULL, sizeof action.mask);
}

long cpuTrapCounters(void) {
  enum { SET_POINTER_KEYS = 60, ALL_POINTER_KEYS = 15 };
  /* The host's random keys would show in every signed return address. */
  HOST(prctl, SET_POINTER_KEYS, ALL_POINTER_KEYS, 0);
  /* Linux has this trap since 6.12. Before that, the twin catches a program that depends on the counter. */
  HOST(prctl, PR_SET_TSC, PR_TSC_SIGSEGV);
  return 0;
}

/* Programs are told that the CPU has no random number generator. */
void cpuTrapRandom(UNUSED unsigned char *code, UNUSED size_t length) {}

int cpuEmulate(Cpu *cpu, const siginfo_t *fault) {
  return fault->si_signo == SIGSEGV && fault->si_code == SI_KERNEL &&
         emulateCounter(MACHINE(cpu).regs, &MACHINE(cpu).pc, readClock);
}

uintptr_t cpuInstructionOf(const ucontext_t *context) { return context->uc_mcontext.pc; }

void cpuReset(Cpu *cpu, uintptr_t entry, uintptr_t stack) {
  memset(cpu, 0, sizeof *cpu);
  cpu->context.uc_stack = (stack_t){.ss_sp = (void *)TRAP_STACK, .ss_size = TRAP_STACK_SIZE};
  *(struct _aarch64_ctx *)MACHINE(cpu).__reserved = (struct _aarch64_ctx){FPSIMD_MAGIC, sizeof(struct fpsimd_context)};
  MACHINE(cpu).pc = entry;
  MACHINE(cpu).sp = stack;
}

/* The vector registers and other state follow the general registers, as records that end with an empty one. */
void cpuSave(Cpu *cpu, const ucontext_t *context) {
  const struct _aarch64_ctx *record = (const void *)context->uc_mcontext.__reserved;
  for (; record->magic != 0; record = (const void *)((const char *)record + record->size)) {
    if (record->magic == EXTRA_MAGIC) unsupported("runs on a CPU with too many vector registers");
  }
  memcpy(&cpu->context, context, (const char *)(record + 1) - (const char *)context);
  __asm__ volatile("mrs %0, tpidr_el0" : "=r"(cpu->threadPointer));
}

/* Returning from a signal is the only way to load all registers at once. */
void cpuResume(Cpu *cpu) {
  uintptr_t frame = (uintptr_t)&cpu->context - offsetof(Frame, context);
  __asm__ volatile("msr tpidr_el0, %0\n mov sp, %1\n b returnFromSignal" : : "r"(cpu->threadPointer), "r"(frame) : "memory");
  __builtin_unreachable();
}

uintptr_t cpuStack(const Cpu *cpu) { return MACHINE(cpu).sp; }
void cpuSetStack(Cpu *cpu, uintptr_t stack) { MACHINE(cpu).sp = stack; }

void cpuArguments(const Cpu *cpu, long arguments[6]) {
  for (int i = 0; i < 6; i++) arguments[i] = MACHINE(cpu).regs[i];
}

void cpuSetResult(Cpu *cpu, long result) { MACHINE(cpu).regs[0] = result; }

/* The call's number is still in its register. */
void cpuRepeatCall(Cpu *cpu, UNUSED long number) { MACHINE(cpu).pc -= INSTRUCTION; }

void cpuEnterHandler(Cpu *cpu, uintptr_t top, const Action *action, const siginfo_t *info, uint64_t mask) {
  unsigned long long *registers = MACHINE(cpu).regs;
  Frame *frame = (Frame *)((top - sizeof *frame) & -16ul);
  *frame = (Frame){*info, {.uc_mcontext = MACHINE(cpu)}, registers[FRAME_POINTER], registers[LINK]};
  memcpy(&frame->context.uc_sigmask, &mask, sizeof mask);
  registers[0] = info->si_signo;
  registers[1] = (uintptr_t)&frame->info;
  registers[2] = (uintptr_t)&frame->context;
  registers[FRAME_POINTER] = (uintptr_t)&frame->framePointer;
  registers[LINK] = action->flags & HAS_RESTORER ? action->restorer : (uintptr_t)returnFromProgramsSignal;
  MACHINE(cpu).pc = action->handler;
  MACHINE(cpu).sp = (uintptr_t)frame;
  MACHINE(cpu).pstate &= ~BRANCH_TYPE;
}

uint64_t cpuLeaveHandler(Cpu *cpu) {
  const ucontext_t *saved = &((const Frame *)MACHINE(cpu).sp)->context;
  MACHINE(cpu) = saved->uc_mcontext;
  return *(const uint64_t *)&saved->uc_sigmask;
}

/* Architectures differ in the order of these arguments. */
SYSCALL(clone, unsigned long flags, uintptr_t stack, int *parentsCopy, uintptr_t threadPointer, int *childsCopy) {
  return cloneTask(flags, stack, parentsCopy, childsCopy, threadPointer);
}
