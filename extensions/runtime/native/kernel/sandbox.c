/*
 * Keeps programs from the host. A seccomp filter turns every system call from outside the kernel's code
 * into a SIGSYS. The other restrictions guard against mistakes in the kernel. None needs a privilege.
 */
#include "cpu.h"

#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <sys/prctl.h>

#define LOAD(field, offset) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field) + offset)
#define RETURN(action) BPF_STMT(BPF_RET | BPF_K, action)
#define TRAP_UNLESS(test, value) BPF_JUMP(BPF_JMP | test | BPF_K, value, 1, 0), RETURN(SECCOMP_RET_TRAP)
#define RETURN_IF(test, value, action) BPF_JUMP(BPF_JMP | test | BPF_K, value, 0, 1), RETURN(action)

/* Landlock's constants, which older headers lack. */
#ifndef SYS_landlock_create_ruleset
#define SYS_landlock_create_ruleset 444
#define SYS_landlock_add_rule 445
#define SYS_landlock_restrict_self 446
#endif
enum { ASK_VERSION = 1, PATH_BENEATH = 1 };
enum { WRITE_FILE = 1 << 1, REMOVE_AND_MAKE = 0x1ff0, REFER = 1 << 13, TRUNCATE = 1 << 14 };

static long trapCalls(void) {
  struct sock_filter rules[] = {
    LOAD(instruction_pointer, 4),
    TRAP_UNLESS(BPF_JEQ, 0),
    LOAD(instruction_pointer, 0),
    TRAP_UNLESS(BPF_JGE, (uintptr_t)firstInstruction),
    RETURN_IF(BPF_JGE, (uintptr_t)lastInstruction, SECCOMP_RET_TRAP),
    LOAD(nr, 0),
    RETURN_IF(BPF_JEQ, SYS_socket, SECCOMP_RET_ERRNO | EACCES),
    RETURN_IF(BPF_JEQ, SYS_execve, SECCOMP_RET_ERRNO | EACCES),
    RETURN(SECCOMP_RET_ALLOW),
  };
  struct sock_fprog filter = {COUNT(rules), rules};
  return HOST(seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_SPEC_ALLOW, &filter);
}

/* Allows writes only in the machine's folder. Landlock can allow renames there since Linux 5.19. */
static void confineWrites(void) {
  long version = HOST(landlock_create_ruleset, NULL, 0, ASK_VERSION);
  if (version < 2) return;
  uint64_t writes = WRITE_FILE | REMOVE_AND_MAKE | REFER | (version >= 3 ? TRUNCATE : 0);
  int ruleset = HOST(landlock_create_ruleset, &writes, sizeof writes, 0);
  struct __attribute__((packed)) {
    uint64_t access;
    int32_t folder;
  } rule = {writes, HOST(openat, AT_FDCWD, "..", O_PATH)};
  if (HOST(landlock_add_rule, ruleset, PATH_BENEATH, &rule, 0) == 0) HOST(landlock_restrict_self, ruleset, 0);
  HOST(close, rule.folder);
  HOST(close, ruleset);
}

/* Root keeps only its access to files, which it needs for a project that belongs to another user. */
static void dropCapabilities(void) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct had[2] = {0}, kept[2] = {0};
  HOST(capget, &header, had);
  kept[0].effective = kept[0].permitted = had[0].effective & (1 << CAP_DAC_READ_SEARCH | 1 << CAP_DAC_OVERRIDE);
  HOST(capset, &header, kept);
}

void enterSandbox(void) {
  HOST(prctl, PR_SET_NO_NEW_PRIVS, 1);
  dropCapabilities();
  confineWrites();
  if (cpuTrapCounters() < 0) unsupported("needs a host that can trap reads of the CPU's cycle counter");
  if (trapCalls() < 0) unsupported("needs a host that allows seccomp filters (Linux 4.17 or newer)");
}
