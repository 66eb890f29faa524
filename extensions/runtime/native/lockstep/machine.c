/* Describes the same machine on every host: its name, processors, memory and directory order. */
#include "library.h"

#include <dirent.h>
#include <fnmatch.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/mman.h>
#include <sys/utsname.h>
#include <unistd.h>

enum { PROCESSORS = 2, MEMORY_PAGES = 1 << 20 };

int gethostname(char *name, size_t size) {
  snprintf(name, size, "%s", world->hostname);
  return 0;
}

int uname(struct utsname *system) {
  *system = (struct utsname){.sysname = "Linux", .release = "6.1.0", .version = "1", .machine = MACHINE_NAME};
  return gethostname(system->nodename, sizeof system->nodename);
}

static int startsWith(const char *text, const char *prefix) { return strncmp(text, prefix, strlen(prefix)) == 0; }

int isAboutHost(const char *path) {
  int isOwn = startsWith(path, "/proc/self/cwd") || startsWith(path, "/proc/self/fd/") || startsWith(path, "/proc/self/exe");
  return !isOwn && (startsWith(path, "/proc/") || startsWith(path, "/sys/"));
}

#define CPU_INFO(number) \
  "processor\t: " #number "\nmodel name\t: Simulated\ncpu MHz\t\t: 1000.000\nphysical id\t: 0\ncore id\t\t: " #number \
  "\ncpu cores\t: 2\n" CPU_FEATURES "\n\n"

/* The files in /proc and /sys that exist for the program. */
static const struct {
  const char *pattern, *text;
} hostFiles[] = {
  {"/proc/*/stat", "100 (program) R 1 100 100 0 -1 0 0 0 0 0 0 0 0 0 20 0 1 0 1 268435456 4096 0 0 0 0 0 0 0 0 0 0 0 0 0 17 0 0 0 0 0 0\n"},
  {"/proc/cpuinfo", CPU_INFO(0) CPU_INFO(1)},
  {"/proc/meminfo", "MemTotal:        4194304 kB\nMemFree:         4194304 kB\nMemAvailable:    4194304 kB\n"},
  {"/sys/devices/system/cpu/possible", "0-1\n"},
  {"/sys/devices/system/cpu/online", "0-1\n"},
};

int openHostFile(const char *path) {
  for (size_t i = 0; i < sizeof hostFiles / sizeof *hostFiles; i++) {
    if (fnmatch(hostFiles[i].pattern, path, 0) != 0) continue;
    int fd = RAW(SYS_memfd_create, "host", MFD_CLOEXEC);
    RAW(SYS_pwrite64, fd, hostFiles[i].text, strlen(hostFiles[i].text), 0);
    return result(fd);
  }
  return result(-ENOENT);
}

int sched_getcpu(void) { return 0; }
int get_nprocs(void) { return PROCESSORS; }
ALIAS(get_nprocs_conf, get_nprocs);

long sysconf(int name) {
  if (name == _SC_NPROCESSORS_ONLN || name == _SC_NPROCESSORS_CONF) return PROCESSORS;
  return name == _SC_PHYS_PAGES || name == _SC_AVPHYS_PAGES ? MEMORY_PAGES : REAL(sysconf)(name);
}

int sched_getaffinity(pid_t pid, size_t size, cpu_set_t *set) {
  memset(set, 0, size);
  for (int i = 0; i < PROCESSORS; i++) CPU_SET_S(i, size, set);
  return 0;
}

int pthread_getaffinity_np(pthread_t thread, size_t size, cpu_set_t *set) { return sched_getaffinity(0, size, set); }

int getrusage(__rusage_who_t who, struct rusage *usage) {
  *usage = (struct rusage){0};
  return 0;
}

/* The sorted entries of a directory that is being read, by its descriptor. */
static struct {
  struct dirent **entries;
  int count, next;
} listings[MAX_FILES];

static int byName(const struct dirent **a, const struct dirent **b) { return strcmp((*a)->d_name, (*b)->d_name); }

struct dirent *readdir(DIR *directory) {
  int fd = dirfd(directory), error = errno;
  if (listings[fd].entries == NULL) listings[fd].count = scandirat(fd, ".", &listings[fd].entries, NULL, byName);
  errno = error;
  return listings[fd].next < listings[fd].count ? listings[fd].entries[listings[fd].next++] : NULL;
}
ALIAS(readdir64, readdir);

void rewinddir(DIR *directory) {
  int fd = dirfd(directory);
  for (int i = 0; i < listings[fd].count; i++) free(listings[fd].entries[i]);
  free(listings[fd].entries);
  memset(listings + fd, 0, sizeof *listings);
}

int closedir(DIR *directory) {
  rewinddir(directory);
  return REAL(closedir)(directory);
}
