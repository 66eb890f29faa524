/* Describes the same machine and the same user on every host. */
#include "tasks.h"

#include <linux/capability.h>
#include <sys/prctl.h>
#include <sys/sysinfo.h>
#include <sys/utsname.h>

#define MEMORY (4ul << 30)

SYSCALL(uname, struct utsname *names) {
  *names = (struct utsname){.sysname = "Linux", .release = "6.1.0", .version = "1"};
  memcpy(names->nodename, settings.hostname, MIN(strlen(settings.hostname), sizeof names->nodename - 1));
  format(names->machine, "%s", architecture.name);
  return 0;
}

SYSCALL(sysinfo, struct sysinfo *info) {
  *info = (struct sysinfo){.uptime = now / SECOND, .totalram = MEMORY, .freeram = MEMORY, .procs = 1, .mem_unit = 1};
  return 0;
}

SYSCALL(getrusage, int who, struct rusage *usage) {
  readClock();
  int64_t nanos = who == RUSAGE_SELF ? self->cpuTime : who == RUSAGE_THREAD ? current->cpuTime : 0;
  *usage = (struct rusage){.ru_utime = {nanos / SECOND, nanos % SECOND / MICROSECOND}};
  return 0;
}

SYSCALL(sched_getaffinity, UNUSED int id, size_t size, uint64_t *set) {
  if (size < sizeof *set) return -EINVAL;
  *set = (1 << PROCESSORS) - 1;
  return sizeof *set;
}

SYSCALL(getcpu, int *processor, int *node) {
  if (processor) *processor = 0;
  if (node) *node = 0;
  return 0;
}

SYSCALL(sched_getparam, UNUSED int id, int *priority) { return *priority = 0; }
/* The call returns 20 minus the niceness. */
SYSCALL(getpriority, void) { return 20; }

/* The limits on descriptors, file sizes and the stack apply. Any that are not named here limit nothing that exists. */
static const char *const unenforced[RLIM_NLIMITS] = {
  [RLIMIT_AS] = "AS", [RLIMIT_DATA] = "DATA", [RLIMIT_NPROC] = "NPROC", [RLIMIT_CPU] = "CPU",
};

SYSCALL(prlimit64, int id, unsigned resource, const struct rlimit *wanted, struct rlimit *previous) {
  Process *process = processWithId(id);
  if (process == NULL) return -ESRCH;
  if (resource >= RLIM_NLIMITS || (wanted && wanted->rlim_cur > wanted->rlim_max)) return -EINVAL;
  struct rlimit old = process->own.limits[resource];
  if (wanted && wanted->rlim_max > old.rlim_max) return -EPERM;
  if (wanted && wanted->rlim_cur < old.rlim_cur && unenforced[resource]) {
    UNSUPPORTED("lowered RLIMIT_%s, which is not enforced", unenforced[resource]);
  }
  if (wanted) process->own.limits[resource] = *wanted;
  if (wanted && resource == RLIMIT_STACK && process == self) applyStackLimit();
  if (previous) *previous = old;
  return 0;
}

SYSCALL(getrlimit, unsigned resource, struct rlimit *limit) { return sys_prlimit64(0, resource, NULL, limit); }
SYSCALL(setrlimit, unsigned resource, const struct rlimit *limit) { return sys_prlimit64(0, resource, limit, NULL); }

SYSCALL(prctl, int operation, unsigned long value) {
  char *name = self->own.name;
  switch (operation) {
  case PR_GET_NAME: memcpy((char *)value, name, sizeof self->own.name); return 0;
  case PR_SET_NAME:
    if (current->id != self->id) return 0;
    memcpy(memset(name, 0, sizeof self->own.name), (char *)value,
           MIN(strlen((char *)value), sizeof self->own.name - 1));
    return 0;
  case PR_SET_PDEATHSIG: return value > SIGNALS ? -EINVAL : (self->signalAtParentsExit = value, 0);
  case PR_SET_CHILD_SUBREAPER: self->adoptsOrphans = value != 0; return 0;
  case PR_GET_DUMPABLE: return 1;
  case PR_SET_DUMPABLE:
  case PR_SET_NO_NEW_PRIVS:
  case PR_SET_TIMERSLACK:
  case PR_SET_THP_DISABLE: return 0;
  }
  /* Linux returns this for the operations that it was built without. */
  return -EINVAL;
}

SYSCALL(capget, struct __user_cap_header_struct *header, struct __user_cap_data_struct *sets) {
  int isKnown = header->version == _LINUX_CAPABILITY_VERSION_3;
  header->version = _LINUX_CAPABILITY_VERSION_3;
  if (sets && isKnown) memset(sets, 0, _LINUX_CAPABILITY_U32S_3 * sizeof *sets);
  return sets && !isKnown ? -EINVAL : 0;
}

/* There is one user and one group, and both have the same ID. */
static long getId(void) { return USER_ID; }
static long getIds(int *real, int *effective, int *saved) { return *real = *effective = *saved = USER_ID, 0; }
static long setId(int id) { return id == USER_ID || id == -1 ? 0 : -EPERM; }
static long setTwoIds(int real, int effective) { return setId(real) | setId(effective); }
static long setThreeIds(int real, int effective, int saved) { return setTwoIds(real, effective) | setId(saved); }

REGISTER_CALL(getuid, getId); REGISTER_CALL(geteuid, getId); REGISTER_CALL(getresuid, getIds);
REGISTER_CALL(getgid, getId); REGISTER_CALL(getegid, getId); REGISTER_CALL(getresgid, getIds);
REGISTER_CALL(setuid, setId); REGISTER_CALL(setreuid, setTwoIds); REGISTER_CALL(setresuid, setThreeIds);
REGISTER_CALL(setgid, setId); REGISTER_CALL(setregid, setTwoIds); REGISTER_CALL(setresgid, setThreeIds);
REGISTER_CALL(setfsuid, getId); REGISTER_CALL(setfsgid, getId);

SYSCALL(getgroups, void) { return 0; }
