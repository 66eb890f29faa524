/* Creating, removing and renaming. These changes are durable at once. */
#include "paths.h"

#include <stdio.h>

long checkSpace(long result) {
  if (result == -ENOSPC || result == -EDQUOT) unsupported("needs more space than the host's temporary folder has");
  return result;
}

static long refresh(Place *place) {
  place->origin = ON_DISK;
  return HOST(newfstatat, AT_FDCWD, place->diskPath, &place->status, AT_SYMLINK_NOFOLLOW);
}

/* Creates a folder on the disk that takes over the identity of the host's. */
static void mirrorFolder(const char *diskPath) {
  struct stat below, above;
  if (HOST(newfstatat, AT_FDCWD, realPathOf(diskPath + 1), &below, 0) < 0) return;
  if (checkSpace(HOST(mkdirat, AT_FDCWD, diskPath, hostModeOf(below.st_mode))) < 0) return;
  HOST(newfstatat, AT_FDCWD, diskPath, &above, 0);
  newInode(&above, below.st_mode);
  replaceInode(inodeOf(&below, diskPath + 1), &above, diskPath);
  forgetFolders();
}

/* Changes the date of the folder, so that caches such as Python's list it again. */
static void touchParent(Place *place) {
  struct stat status;
  char *slash = strrchr(place->diskPath, '/');
  *slash = 0;
  if (HOST(newfstatat, AT_FDCWD, place->diskPath, &status, 0) == 0) touch(inodeOf(&status, NULL));
  *slash = '/';
}

static void mirrorParents(Place *place) {
  for (char *at = place->path + 1; *at && !(place->parentLayers & DISK_LAYER); at++) {
    if (*at != '/') continue;
    *at = 0;
    mirrorFolder(place->diskPath);
    *at = '/';
  }
  place->parentLayers |= DISK_LAYER;
}

/* Prepares the disk for a change to the entry at this place. */
static long prepareEntry(Place *place) {
  if (place->parentLayers == 0 || place->origin == VIRTUAL) return -EACCES;
  checkUnwatched(place->path);
  mirrorParents(place);
  if (place->isRemoved) HOST(unlinkat, AT_FDCWD, place->diskPath, 0);
  place->isRemoved = 0;
  touchParent(place);
  return 0;
}

static long makeNode(Place *place, mode_t mode) {
  if (S_ISDIR(mode)) forgetFolders();
  long number = S_ISDIR(mode) ? SYS_mkdirat : SYS_mknodat;
  TRY(checkSpace(rawCall(number, AT_FDCWD, (long)place->diskPath, hostModeOf(mode), 0, 0, 0)));
  TRY(refresh(place));
  newInode(&place->status, mode);
  return 0;
}

long createNode(Place *place, mode_t mode) {
  if (place->origin != MISSING) return -EEXIST;
  TRY(prepareEntry(place));
  return makeNode(place, mode & ~self->own.umask);
}

static long createLink(Place *place, const char *target) {
  TRY(checkSpace(HOST(symlinkat, target, AT_FDCWD, place->diskPath)));
  TRY(refresh(place));
  newInode(&place->status, place->status.st_mode);
  return 0;
}

static long copyToDisk(Place *place) {
  long source = openOnHost(place, O_RDONLY);
  TRY(source);
  long result = makeNode(place, place->status.st_mode), target = result < 0 ? result : openOnHost(place, O_WRONLY);
  while (target >= 0 && (result = checkSpace(HOST(sendfile, target, source, NULL, 1 << 30))) > 0) {}
  HOST(close, source);
  HOST(close, target);
  TRY(MIN(result, target));
  return refresh(place);
}

/* The copy of a file with hard links gets one more here, through which the file's other names find it. */
static char *sharedCopyPath(char path[64], const struct stat *original) {
  format(path, "./dev/copies/%lx-%lx", (long)original->st_dev, (long)original->st_ino);
  return path;
}

void followHardLink(Place *place) {
  char copy[64];
  if (!S_ISREG(place->status.st_mode) || place->status.st_nlink < 2) return;
  if (HOST(faccessat, AT_FDCWD, sharedCopyPath(copy, &place->status), 0) < 0) return;
  mirrorParents(place);
  if (checkSpace(HOST(linkat, AT_FDCWD, copy, AT_FDCWD, place->diskPath, 0)) == 0) refresh(place);
}

long moveToDisk(Place *place) {
  char target[PATH_MAX];
  if (place->origin != ON_HOST) return place->origin == ON_DISK ? 0 : -EPERM;
  Inode *original = inodeAt(place);
  struct stat below = place->status;
  checkUnwatched(place->path);
  mirrorParents(place);
  if (S_ISREG(original->mode)) TRY(copyToDisk(place));
  else if (S_ISDIR(original->mode)) TRY(makeNode(place, original->mode));
  else TRY(readLink(place, target) < 0 ? -EIO : createLink(place, target));
  replaceInode(original, &place->status, place->diskPath);
  if (S_ISREG(below.st_mode) && below.st_nlink > 1) {
    checkSpace(HOST(linkat, AT_FDCWD, place->diskPath, AT_FDCWD, sharedCopyPath(target, &below), 0));
  }
  return 0;
}

/* Leaves a marker where an entry has been removed, if the host has a file with that name. */
static long hideHostFile(Place *place) {
  struct stat below;
  if (!(place->parentLayers & HOST_LAYER)) return 0;
  if (HOST(newfstatat, AT_FDCWD, realPathOf(place->path), &below, AT_SYMLINK_NOFOLLOW) < 0) return 0;
  return checkSpace(HOST(mknodat, AT_FDCWD, place->diskPath, S_IFIFO | 0600));
}

static void requireOwnFolder(const Place *place) {
  if (!(place->layers & HOST_LAYER)) return;
  UNSUPPORTED("removed or renamed %s, a folder that existed before the run, which is not supported", place->path);
}

SYSCALL(mkdirat, int folderFd, const char *path, mode_t mode) {
  Place place;
  TRY(locate(&place, folderFd, path, AT_SYMLINK_NOFOLLOW));
  return createNode(&place, S_IFDIR | (mode & 01777));
}

SYSCALL(mknodat, int folderFd, const char *path, mode_t mode) {
  Place place;
  if (S_ISFIFO(mode)) UNSUPPORTED("created the named pipe %s, which is not supported", path);
  if (S_ISCHR(mode) || S_ISBLK(mode)) return -EPERM;
  TRY(locate(&place, folderFd, path, AT_SYMLINK_NOFOLLOW));
  return createNode(&place, mode & S_IFMT ? mode : mode | S_IFREG);
}

SYSCALL(symlinkat, const char *target, int folderFd, const char *path) {
  Place place;
  TRY(locate(&place, folderFd, path, AT_SYMLINK_NOFOLLOW));
  if (place.origin != MISSING) return -EEXIST;
  TRY(prepareEntry(&place));
  return createLink(&place, target);
}

SYSCALL(readlinkat, int folderFd, const char *path, char *into, int size) {
  Place place;
  char target[PATH_MAX];
  TRY(locateExisting(&place, folderFd, path, AT_SYMLINK_NOFOLLOW));
  if (!S_ISLNK(place.status.st_mode) || size <= 0) return -EINVAL;
  long length = readLink(&place, target);
  TRY(length);
  memcpy(into, target, MIN(length, size));
  return MIN(length, size);
}

SYSCALL(linkat, int folderFd, const char *path, int newFolderFd, const char *newPath, int flags) {
  Place from, to;
  TRY(locateExisting(&from, folderFd, path, flags & AT_SYMLINK_FOLLOW ? 0 : AT_SYMLINK_NOFOLLOW));
  TRY(locate(&to, newFolderFd, newPath, AT_SYMLINK_NOFOLLOW));
  if (to.origin != MISSING) return -EEXIST;
  if (S_ISDIR(from.status.st_mode)) return -EPERM;
  TRY(moveToDisk(&from));
  TRY(prepareEntry(&to));
  touchAttributes(inodeAt(&from));
  return checkSpace(HOST(linkat, AT_FDCWD, from.diskPath, AT_FDCWD, to.diskPath, 0));
}

SYSCALL(unlinkat, int folderFd, const char *path, int flags) {
  Place place;
  TRY(locateExisting(&place, folderFd, path, AT_SYMLINK_NOFOLLOW));
  int isFolder = S_ISDIR(place.status.st_mode);
  if (isFolder != ((flags & AT_REMOVEDIR) != 0)) return isFolder ? -EISDIR : -ENOTDIR;
  if (isFolder && !isEmptyFolder(&place)) return -ENOTEMPTY;
  requireOwnFolder(&place);
  TRY(prepareEntry(&place));
  if (place.origin == ON_DISK) TRY(HOST(unlinkat, AT_FDCWD, place.diskPath, flags));
  unlinkBlocks(&place);
  if (isFolder) forgetFolders();
  return hideHostFile(&place);
}

SYSCALL(renameat2, int folderFd, const char *path, int newFolderFd, const char *newPath, unsigned flags) {
  Place from, to;
  if (flags & ~RENAME_NOREPLACE) return -EINVAL;
  TRY(locateExisting(&from, folderFd, path, AT_SYMLINK_NOFOLLOW));
  TRY(locate(&to, newFolderFd, newPath, AT_SYMLINK_NOFOLLOW));
  int isFolder = S_ISDIR(from.status.st_mode);
  if (to.origin != MISSING) {
    if (flags & RENAME_NOREPLACE) return -EEXIST;
    if (to.status.st_ino == from.status.st_ino && to.origin == from.origin) return 0;
    if (isFolder != S_ISDIR(to.status.st_mode)) return isFolder ? -ENOTDIR : -EISDIR;
    requireOwnFolder(&to);
  }
  requireOwnFolder(&from);
  TRY(moveToDisk(&from));
  TRY(prepareEntry(&from));
  TRY(prepareEntry(&to));
  long result = checkSpace(HOST(renameat, AT_FDCWD, from.diskPath, AT_FDCWD, to.diskPath));
  /* File systems differ in how they refuse to replace a folder that has entries. */
  TRY(result == -EEXIST ? -ENOTEMPTY : result);
  if (to.origin != MISSING) unlinkBlocks(&to);
  if (isFolder) forgetFolders();
  touchAttributes(inodeAt(&from));
  followRename(from.path, to.path);
  return hideHostFile(&from);
}

SYSCALL(renameat, int folderFd, const char *path, int newFolderFd, const char *newPath) {
  return sys_renameat2(folderFd, path, newFolderFd, newPath, 0);
}
