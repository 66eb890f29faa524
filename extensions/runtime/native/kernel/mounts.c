/* Folders of the host that programs see under fixed names (../../mounts.ts). */
#include "paths.h"

/* Returns the rest of a path that is in the folder or is the folder, and otherwise NULL. */
static const char *below(const char *path, const char *folder) {
  const char *rest = afterPrefix(path, folder);
  return rest && (*rest == '/' || *rest == 0) ? rest : NULL;
}

const char *realPathOf(const char *path) {
  static char real[3 * PATH_MAX];
  for (size_t i = 0; i < settings.mountCount; i++) {
    const Mount *mount = &settings.mounts[i];
    const char *rest = below(path, mount->shown);
    if (rest == NULL) continue;
    /* The final slash follows a mounted folder that is a symbolic link. */
    format(real, "%s%s", mount->real[1] ? mount->real : "", *rest ? rest : "/");
    return real;
  }
  return path;
}

const char *fixedNameOf(const char *path) {
  if (settings.mountCount == 0 || below(settings.mounts->shown, path)) return NULL;
  return strcmp(realPathOf(path), settings.mounts->real) == 0 ? settings.mounts->shown : NULL;
}
