/*
 * The sandbox. The kernel denies this process sockets, exec, signals to other processes, and writes
 * outside its folder. Java's own APIs already lead to the simulation, so this is a backstop for
 * native code and anything missed.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/audit.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "machine.h"

#ifdef __aarch64__
#define ARCHITECTURE AUDIT_ARCH_AARCH64
#else
#define ARCHITECTURE AUDIT_ARCH_X86_64
#endif

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define UNLESS(value, skip) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, 0, skip)
#define RETURN(what) BPF_STMT(BPF_RET | BPF_K, what)
#define DENY(call) UNLESS(call, 1), RETURN(SECCOMP_RET_ERRNO | EACCES)
/* Allows the call only if it targets this process. */
#define OWN(call, pid) \
  UNLESS(call, 4), LOAD(args[0]), UNLESS(pid, 1), RETURN(SECCOMP_RET_ALLOW), RETURN(SECCOMP_RET_ERRNO | EPERM)

static void restrictSystemCalls(void) {
  uint32_t pid = (uint32_t)getpid();
  struct sock_filter rules[] = {
    LOAD(arch), UNLESS(ARCHITECTURE, 1), BPF_JUMP(BPF_JMP | BPF_JA, 1, 0, 0), RETURN(SECCOMP_RET_ERRNO | EACCES),
    LOAD(nr),
    DENY(__NR_socket), DENY(__NR_execve), DENY(__NR_execveat), DENY(__NR_ptrace), DENY(425 /* io_uring_setup */),
    DENY(424 /* pidfd_send_signal */), DENY(__NR_process_vm_writev), DENY(__NR_tkill),
    OWN(__NR_kill, pid), OWN(__NR_tgkill, pid),
    RETURN(SECCOMP_RET_ALLOW),
  };
  struct sock_fprog program = {sizeof rules / sizeof *rules, rules};
  /* Apply the filter to all threads, including the launcher's. */
  if (syscall(__NR_seccomp, SECCOMP_SET_MODE_FILTER, SECCOMP_FILTER_FLAG_TSYNC, &program) != 0)
    die("this kernel cannot block network access (seccomp)");
}

/* Landlock constants from linux/landlock.h, which older systems lack. */
enum { CREATE_RULESET = 444, ADD_RULE = 445, RESTRICT_SELF = 446, PATH_BENEATH = 1 };
enum { WRITE_FILE = 1 << 1, REMOVE_AND_MAKE = 0x1ff0, REFER = 1 << 13, TRUNCATE = 1 << 14 };

struct PathRule {
  uint64_t allowed;
  int32_t folder;
} __attribute__((packed));

static void allow(int rules, const char *path, uint64_t what) {
  struct PathRule rule = {what, open(path, O_PATH | O_CLOEXEC)};
  syscall(ADD_RULE, rules, PATH_BENEATH, &rule, 0);
  close(rule.folder);
}

/*
 * Allows reads everywhere, but writes only under the working directory and INODES. This requires
 * Linux 5.13, and links from one folder to another require 5.19.
 */
static void restrictWrites(void) {
  long version = syscall(CREATE_RULESET, NULL, 0, 1);
  if (version < 1) return;
  uint64_t writes = WRITE_FILE | REMOVE_AND_MAKE | (version >= 2 ? REFER : 0) | (version >= 3 ? TRUNCATE : 0);
  int rules = (int)syscall(CREATE_RULESET, &writes, sizeof writes, 0);
  if (rules < 0) return;
  allow(rules, ".", writes);
  allow(rules, INODES, writes);
  allow(rules, "/dev/null", WRITE_FILE);
  syscall(RESTRICT_SELF, rules, 0);
  close(rules);
}

void installSandbox(void) {
  prctl(PR_SET_NO_NEW_PRIVS, 1, 0, 0, 0);
  restrictWrites();
  restrictSystemCalls();
}
