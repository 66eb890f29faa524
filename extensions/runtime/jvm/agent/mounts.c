/*
 * Folders of the host that an application sees under fixed names (../../mounts.ts). They apply as soon as
 * the agent is preloaded, because the launcher opens the jar before there is a JVM.
 */
#include <stdlib.h>
#include <string.h>

#include "machine.h"

/* Two lines for each mount: the name that is shown, and the real folder. */
#define VARIABLE "KAFKA_TRIAL_FOLDERS"

typedef struct {
  const char *shown, *real;
} Mount;

static Mount *mounts;
static size_t count;

__attribute__((constructor)) static void readMounts(void) {
  if (getenv(VARIABLE) == NULL) return;
  for (char *rest = strdup(getenv(VARIABLE)); rest; count++) {
    mounts = realloc(mounts, (count + 1) * sizeof *mounts);
    const char *shown = strsep(&rest, "\n"), *real = strsep(&rest, "\n");
    mounts[count] = (Mount){shown, real && strcmp(real, "/") ? real : ""};
  }
}

int hasMounts(void) { return count > 0; }
void hideMounts(void) { unsetenv(VARIABLE); }

int isBelow(const char *path, const char *folder) {
  size_t length = strlen(folder);
  return !strncmp(path, folder, length) && (path[length] == '/' || path[length] == 0);
}

int replaceFolder(const char *path, const char *from, const char *to, char into[PATH_MAX]) {
  if (!isBelow(path, from)) return 0;
  const char *rest = path + strlen(from);
  return snprintf(into, PATH_MAX, "%s%s", to, *to || *rest ? rest : "/") < PATH_MAX;
}

const char *realPathOf(const char *path, char into[PATH_MAX]) {
  for (size_t i = 0; path && i < count; i++) {
    if (replaceFolder(path, mounts[i].shown, mounts[i].real, into)) return into;
  }
  return path;
}

const char *shownPathOf(const char *real, const char *asked, char into[PATH_MAX]) {
  for (size_t i = 0; i < count; i++) {
    if (isBelow(asked, mounts[i].shown) && replaceFolder(real, mounts[i].real, mounts[i].shown, into)) return into;
  }
  return real;
}
