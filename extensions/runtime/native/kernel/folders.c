/* Listing folders, and the working directory. A listing merges the layers and is sorted by name. */
#include "paths.h"

#include <dirent.h>
#include <unistd.h>

typedef struct {
  char name[NAME_MAX + 1];
  mode_t mode;
  /* 0 unless it is a file of the host. */
  uint64_t number;
} Entry;

static size_t countOf(const Queue *entries) { return queued(entries) / sizeof(Entry); }
static Entry *entryAt(const Queue *entries, size_t index) { return (Entry *)front(entries) + index; }

void addEntry(Queue *entries, const char *name, mode_t mode) {
  Entry *entry = (Entry *)extend(entries, sizeof *entry);
  format(entry->name, "%s", name);
  entry->mode = mode;
  entry->number = 0;
}

/* Asks the host for a type that its file system left out of the listing. */
static mode_t modeOf(int folderFd, const struct dirent64 *entry) {
  struct stat status = {.st_mode = DTTOIF(entry->d_type)};
  if (entry->d_type == DT_UNKNOWN) HOST(newfstatat, folderFd, entry->d_name, &status, AT_SYMLINK_NOFOLLOW);
  return status.st_mode & S_IFMT;
}

static void addLayer(Queue *entries, const char *path, Origin origin) {
  char whole[PATH_MAX + NAME_MAX + 2];
  if (origin == ON_HOST) reportUse(path, LISTED);
  static char chunk[1 << 15];
  int fd = HOST(openat, AT_FDCWD, origin == ON_HOST ? realPathOf(path) : path, O_RDONLY | O_DIRECTORY);
  for (long length; (length = HOST(getdents64, fd, chunk, sizeof chunk)) > 0;) {
    for (char *at = chunk; at < chunk + length; at += ((struct dirent64 *)at)->d_reclen) {
      const struct dirent64 *entry = (struct dirent64 *)at;
      format(whole, "%s/%s", path[1] ? path : "", entry->d_name);
      if (origin == ON_HOST && isHiddenOnHost(whole)) continue;
      addEntry(entries, entry->d_name, modeOf(fd, entry));
      int isDot = strcmp(entry->d_name, ".") == 0 || strcmp(entry->d_name, "..") == 0;
      if (origin == ON_HOST && !isDot) entryAt(entries, countOf(entries) - 1)->number = numberOfHostFile(whole);
    }
  }
  HOST(close, fd);
}

/* A merge sort. Of two entries with the same name, the earlier one stays first. */
static void sortEntries(Entry **list, Entry **spare, size_t count) {
  if (count < 2) return;
  size_t half = count / 2;
  sortEntries(list, spare, half);
  sortEntries(list + half, spare, count - half);
  for (size_t left = 0, right = half, i = 0; i < count; i++) {
    int takesLeft = right == count || (left < half && strcmp(list[left]->name, list[right]->name) <= 0);
    spare[i] = list[takesLeft ? left++ : right++];
  }
  memcpy(list, spare, count * sizeof *list);
}

static void listFolder(Queue *entries, const Place *folder) {
  Queue all = {0};
  if (folder->origin == VIRTUAL || strcmp(folder->path, "/proc") == 0) listProc(&all, folder->path);
  if (folder->layers & DISK_LAYER) addLayer(&all, folder->diskPath, ON_DISK);
  if (folder->layers & HOST_LAYER) addLayer(&all, folder->path, ON_HOST);
  size_t count = countOf(&all);
  Entry **sorted = allocate(2 * count * sizeof *sorted);
  for (size_t i = 0; i < count; i++) sorted[i] = entryAt(&all, i);
  sortEntries(sorted, sorted + count, count);
  for (size_t i = 0; i < count; i++) {
    int isCovered = i > 0 && strcmp(sorted[i]->name, sorted[i - 1]->name) == 0;
    if (!isCovered && !S_ISFIFO(sorted[i]->mode)) push(entries, sorted[i], sizeof(Entry));
  }
  release(sorted);
  release(all.bytes);
}

SYSCALL(getdents64, int fd, char *into, unsigned size) {
  StoredFile *folder = storedFileOf(fd);
  if (folder == NULL || !S_ISDIR(folder->inode->mode)) return fileOf(fd) ? -ENOTDIR : -EBADF;
  if (folder->position == 0) {
    Place place;
    TRY(locateExisting(&place, fd, ".", 0));
    folder->entries.from = folder->entries.to;
    listFolder(&folder->entries, &place);
  }
  size_t used = 0;
  for (; folder->position < countOf(&folder->entries); folder->position++) {
    const Entry *entry = entryAt(&folder->entries, folder->position);
    size_t length = (offsetof(struct dirent64, d_name) + strlen(entry->name) + 8) & -8ul;
    if (used + length > size) return used > 0 ? (long)used : -EINVAL;
    struct dirent64 *record = memset(into + used, 0, length);
    struct stat status = {.st_ino = entry->number ? entry->number : 1};
    if (entry->number == 0) sys_newfstatat(fd, entry->name, &status, AT_SYMLINK_NOFOLLOW);
    record->d_ino = status.st_ino;
    record->d_off = folder->position + 1;
    record->d_reclen = length;
    record->d_type = IFTODT(entry->mode);
    format(record->d_name, "%s", entry->name);
    used += length;
  }
  return used;
}

static long enterFolder(int folderFd, const char *path) {
  Place place;
  TRY(locateExisting(&place, folderFd, path, 0));
  if (!S_ISDIR(place.status.st_mode)) return -ENOTDIR;
  format(self->own.folder, "%s", place.path);
  return 0;
}

SYSCALL(chdir, const char *path) { return enterFolder(AT_FDCWD, path); }
SYSCALL(fchdir, int fd) { return fd < 0 ? -EBADF : enterFolder(fd, "."); }

SYSCALL(getcwd, char *into, size_t size) {
  return strlen(self->own.folder) < size ? (long)format(into, "%s", self->own.folder) + 1 : -ERANGE;
}

int isEmptyFolder(const Place *folder) {
  Queue entries = {0};
  listFolder(&entries, folder);
  release(entries.bytes);
  /* The first two are "." and "..". */
  return countOf(&entries) <= 2;
}

/* Returns false if `path` is neither `from` nor inside it. */
static int movedPath(char moved[2 * PATH_MAX], const char *path, const char *from, const char *to) {
  const char *rest = afterPrefix(path, from);
  return rest && (*rest == 0 || *rest == '/') && format(moved, "%s%s", to, rest) < PATH_MAX;
}

void followRename(const char *from, const char *to) {
  char moved[2 * PATH_MAX];
  EACH(process, processes) {
    if (movedPath(moved, process->own.folder, from, to)) format(process->own.folder, "%s", moved);
    for (int fd = 0; fd < MAX_DESCRIPTORS; fd++) {
      StoredFile *stored = (StoredFile *)process->own.descriptors[fd].file;
      if (stored == NULL || stored->file.type != &storedType || !movedPath(moved, stored->path, from, to)) continue;
      release(stored->path);
      stored->path = copyText(moved);
    }
  }
}
