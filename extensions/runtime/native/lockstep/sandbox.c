/*
 * The sandbox. The kernel denies the program sockets, other programs, privileges, and writes outside
 * its machine's folder. The library already leads to the simulation, so this is a backstop.
 */
#include "world.h"

#include <fcntl.h>
#include <linux/capability.h>
#include <linux/filter.h>
#include <linux/seccomp.h>
#include <stddef.h>
#include <sys/prctl.h>
#include <sys/socket.h>

#define LOAD(field) BPF_STMT(BPF_LD | BPF_W | BPF_ABS, offsetof(struct seccomp_data, field))
#define IF_EQUAL(value, skipIfSo, skipIfNot) BPF_JUMP(BPF_JMP | BPF_JEQ | BPF_K, value, skipIfSo, skipIfNot)
#define DENY BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ERRNO | EACCES)
#define ALLOW BPF_STMT(BPF_RET | BPF_K, SECCOMP_RET_ALLOW)
#define REFUSE(call) IF_EQUAL(call, 0, 1), DENY

/* Constants that older kernel headers lack. */
enum { PIDFD_SEND_SIGNAL = 424, IO_URING_SETUP = 425, CREATE_RULESET = 444, ADD_RULE = 445, RESTRICT_SELF = 446 };
enum { PATH_BENEATH = 1, WRITE_FILE = 1 << 1, REMOVE_AND_MAKE = 0x1ff0, REFER = 1 << 13, TRUNCATE = 1 << 14 };
enum { SCOPE_SIGNALS = 1 << 1, SOCKET_TYPE_MASK = 0xf };

static void installFilter(struct sock_filter *rules, size_t size) {
  struct sock_fprog program = {size / sizeof *rules, rules};
  if (RAW(SYS_seccomp, SECCOMP_SET_MODE_FILTER, 0, &program) == 0) return;
  static const char message[] = "this kernel cannot block network access (seccomp)\n";
  RAW(SYS_write, 2, message, sizeof message - 1);
  RAW(SYS_exit_group, 70);
}

static void refuseSockets(void) {
  struct sock_filter rules[] = {
    LOAD(arch), IF_EQUAL(AUDIT_ARCHITECTURE, 1, 0), DENY,
    LOAD(nr),
    REFUSE(SYS_socket), REFUSE(SYS_bind), REFUSE(SYS_connect), REFUSE(SYS_ptrace), REFUSE(SYS_process_vm_writev),
    REFUSE(IO_URING_SETUP), REFUSE(PIDFD_SEND_SIGNAL),
    /* A pair of datagram sockets could send to any address. */
    IF_EQUAL(SYS_socketpair, 0, 4),
    LOAD(args[1]), BPF_STMT(BPF_ALU | BPF_AND | BPF_K, SOCKET_TYPE_MASK), IF_EQUAL(SOCK_STREAM, 1, 0), DENY,
    ALLOW,
  };
  installFilter(rules, sizeof rules);
}

/*
 * The library calls this, because the conductor still has to start the program. Also, if root dropped
 * its capabilities before that, the kernel would turn address randomization back on.
 */
void sealSandbox(void) {
  struct __user_cap_header_struct header = {_LINUX_CAPABILITY_VERSION_3, 0};
  struct __user_cap_data_struct none[2] = {{0}};
  RAW(SYS_capset, &header, none);
  struct sock_filter rules[] = {LOAD(nr), REFUSE(SYS_execve), REFUSE(SYS_execveat), ALLOW};
  installFilter(rules, sizeof rules);
}

static void allowPath(int ruleset, const char *path, uint64_t access) {
  struct __attribute__((packed)) { uint64_t access; int32_t fd; } rule = {access, RAW(SYS_open, path, O_PATH)};
  RAW(ADD_RULE, ruleset, PATH_BENEATH, &rule, 0);
  RAW(SYS_close, rule.fd);
}

/* Landlock can allow renames between folders since Linux 5.19, and confine signals since 6.12. */
static void refuseOtherFiles(void) {
  long version = RAW(CREATE_RULESET, NULL, 0, 1);
  if (version < 2) return;
  uint64_t writes = WRITE_FILE | REMOVE_AND_MAKE | REFER | (version >= 3 ? TRUNCATE : 0);
  struct { uint64_t files, network, scopes; } handled = {writes, 0, version >= 6 ? SCOPE_SIGNALS : 0};
  int ruleset = RAW(CREATE_RULESET, &handled, sizeof handled, 0);
  if (ruleset < 0) return;
  allowPath(ruleset, "..", writes);
  allowPath(ruleset, "/dev/null", WRITE_FILE);
  RAW(RESTRICT_SELF, ruleset, 0);
  RAW(SYS_close, ruleset);
}

void enterSandbox(void) {
  RAW(SYS_prctl, PR_SET_NO_NEW_PRIVS, 1);
  refuseOtherFiles();
  refuseSockets();
}
