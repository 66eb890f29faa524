/* How the host's files appear to programs, and which of them a run depends on. */
#include "paths.h"

enum { BUCKETS = 4096 };

typedef struct Report {
  struct Report *next;
  uint64_t key;
} Report;

void reportUse(const char *path, Use use) {
  static Report *reports[BUCKETS];
  uint64_t key = hashText(path) + use;
  EACH(report, reports[key % BUCKETS]) {
    if (report->key == key) return;
  }
  reports[key % BUCKETS] = duplicate(&(Report){reports[key % BUCKETS], key}, sizeof(Report));
  sendMessage('Y', use, path, strlen(path));
}

/* It is above the numbers that count up, and fits in a double. */
uint64_t numberOfHostFile(const char *path) { return hashText(path) >> 13 | 1ul << 51; }

/* Write access for the group depends on the umask of the user who checked the project out. */
mode_t modeOfHostFile(mode_t mode) {
  if (settings.mountCount == 0 || S_ISLNK(mode) || mode & S_ISVTX) return mode;
  return S_ISDIR(mode) ? S_IFDIR | 0755 : mode & ~022;
}

static int isInstalledPython(const char *path) {
  for (; *path; path++) {
    if (afterPrefix(path, "/lib/python") || afterPrefix(path, "/lib64/python")) return 1;
  }
  return 0;
}

/* Python would compile its whole library at each start if these dates differed from those in its bytecode. */
int keepsHostDate(const char *path) {
  const char *ending = strrchr(path, '.');
  return ending && strcmp(ending, ".py") == 0 && isInstalledPython(path);
}

/* These describe the host, or change from run to run. A project's bytecode is not part of a checkout. */
int isHiddenOnHost(const char *shown) {
  const char *path = realPathOf(shown);
  static const char *const hidden[] = {"/proc", "/sys", "/dev", "/etc/localtime"};
  for (size_t i = 0; i < COUNT(hidden); i++) {
    if (strcmp(path, hidden[i]) == 0) return 1;
  }
  if (strcmp(strrchr(path, '/'), "/__pycache__") == 0) return !isInstalledPython(shown);
  return strcmp(path, settings.hidden) == 0;
}
