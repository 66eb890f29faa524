/* Finds the handler of a system call, and lists the calls that share one. */
#include "tasks.h"

enum { MAX_CALLS = 512 };

/* The linker collects the entries that SYSCALL defines between these symbols. */
extern const Call firstCall[], lastCall[];
static const Call *calls[MAX_CALLS];

void indexCalls(void) {
  for (const Call *call = firstCall; call < lastCall; call++) calls[call->number] = call;
}

static const Call *callWith(unsigned long number) { return number < MAX_CALLS ? calls[number] : NULL; }

const char *nameOfCall(long number) { return callWith(number) ? calls[number]->name : "unknown"; }

long runCall(long number, const long a[6]) {
  const Call *call = callWith(number);
  if (call == NULL) UNSUPPORTED("made system call %ld, which is not supported", number);
  return ((long (*)(long, long, long, long, long, long))call->handler)(a[0], a[1], a[2], a[3], a[4], a[5]);
}

static long succeed(void) { return 0; }
static long lack(void) { return -ENOSYS; }
static long forbid(void) { return -EPERM; }
static long lackAttributes(void) { return -EOPNOTSUPP; }
static long refuseAttributes(void) { return lacking("extended attributes", -EOPNOTSUPP); }
static long giveUp(void) { UNSUPPORTED("made the system call %s, which is not supported", nameOfCall(current->call)); }

#define NO_EFFECT(name) REGISTER_CALL(name, succeed)
#define ABSENT(name) REGISTER_CALL(name, lack)
#define PRIVILEGED(name) REGISTER_CALL(name, forbid)
#define NO_ATTRIBUTES(name) REGISTER_CALL(name, lackAttributes)
#define NOT_SUPPORTED(name) REGISTER_CALL(name, giveUp)

/* These only affect speed. */
NO_EFFECT(fadvise64); NO_EFFECT(readahead); NO_EFFECT(sync_file_range); NO_EFFECT(membarrier);
NO_EFFECT(mlock); NO_EFFECT(mlock2); NO_EFFECT(munlock); NO_EFFECT(mlockall); NO_EFFECT(munlockall);
NO_EFFECT(setpriority); NO_EFFECT(ioprio_set); NO_EFFECT(ioprio_get); NO_EFFECT(sched_setaffinity);
NO_EFFECT(sched_setparam); NO_EFFECT(sched_setscheduler); NO_EFFECT(sched_getscheduler);
NO_EFFECT(sched_get_priority_min); NO_EFFECT(sched_get_priority_max);

/* Linux can be too old for these, or built without them, so programs fall back to other calls. */
ABSENT(rseq); ABSENT(clone3); ABSENT(statx); ABSENT(openat2); ABSENT(fchmodat2); ABSENT(copy_file_range);
ABSENT(splice); ABSENT(io_uring_setup); ABSENT(io_setup);
ABSENT(pidfd_open); ABSENT(pidfd_send_signal); ABSENT(pkey_alloc); ABSENT(get_mempolicy);
ABSENT(set_mempolicy); ABSENT(mbind); ABSENT(sched_getattr); ABSENT(sched_setattr); ABSENT(perf_event_open);
ABSENT(set_robust_list); ABSENT(get_robust_list); ABSENT(name_to_handle_at); ABSENT(userfaultfd);

/* A container refuses these to an ordinary user. */
PRIVILEGED(mount); PRIVILEGED(umount2); PRIVILEGED(chroot); PRIVILEGED(pivot_root); PRIVILEGED(unshare);
PRIVILEGED(setns); PRIVILEGED(sethostname); PRIVILEGED(setdomainname); PRIVILEGED(settimeofday);
PRIVILEGED(clock_settime); PRIVILEGED(setgroups); PRIVILEGED(capset); PRIVILEGED(bpf); PRIVILEGED(reboot);
PRIVILEGED(keyctl); PRIVILEGED(add_key); PRIVILEGED(request_key); PRIVILEGED(syslog);

/* The disk has no extended attributes. */
NO_ATTRIBUTES(getxattr); NO_ATTRIBUTES(lgetxattr); NO_ATTRIBUTES(fgetxattr);
REGISTER_CALL(setxattr, refuseAttributes); REGISTER_CALL(lsetxattr, refuseAttributes);
REGISTER_CALL(fsetxattr, refuseAttributes);
NO_ATTRIBUTES(listxattr); NO_ATTRIBUTES(llistxattr); NO_ATTRIBUTES(flistxattr);
NO_ATTRIBUTES(removexattr); NO_ATTRIBUTES(lremovexattr); NO_ATTRIBUTES(fremovexattr);

/* Any other call ends the simulation too. These are listed so that the reason has their name. */
NOT_SUPPORTED(ptrace); NOT_SUPPORTED(process_vm_readv); NOT_SUPPORTED(process_vm_writev);
NOT_SUPPORTED(semget); NOT_SUPPORTED(msgget); NOT_SUPPORTED(mq_open); NOT_SUPPORTED(mq_unlink);
NOT_SUPPORTED(seccomp); NOT_SUPPORTED(personality); NOT_SUPPORTED(adjtimex); NOT_SUPPORTED(clock_adjtime);
NOT_SUPPORTED(tee); NOT_SUPPORTED(vmsplice); NOT_SUPPORTED(fanotify_init); NOT_SUPPORTED(execveat);
NOT_SUPPORTED(rt_tgsigqueueinfo); NOT_SUPPORTED(sched_rr_get_interval); NOT_SUPPORTED(kcmp);
NOT_SUPPORTED(sync); NOT_SUPPORTED(syncfs);
