/*
 * The attributes of files. On the disk, inode numbers count up in the order in which files are first seen, and
 * dates are virtual. The host's files get numbers from their paths, and a fixed date.
 */
#include "paths.h"

#include <unistd.h>

enum { BUCKETS = 4096, FIXED_DATE = 1767225600 /* 2026-01-01 */ };

static Inode *inodes[BUCKETS];

uint64_t newInodeNumber(void) {
  static uint64_t last = 1;
  return ++last;
}

void touchAttributes(Inode *inode) { inode->changed = timespecOf(wallTime()); }
void touch(Inode *inode) { inode->modified = inode->changed = timespecOf(wallTime()); }

mode_t hostModeOf(mode_t mode) { return (mode & (S_IFMT | 0777)) | (S_ISDIR(mode) ? 0700 : 0600); }

Inode *inodeOf(const struct stat *status, const char *hostPath) {
  Inode **bucket = &inodes[status->st_ino % BUCKETS];
  EACH(inode, *bucket) {
    if (inode->hostNumber != status->st_ino || inode->hostDevice != status->st_dev) continue;
    /* Whether two paths are the same folder of the host depends on where the project is. */
    int goesByPath = hostPath && settings.mountCount > 0 && S_ISDIR(status->st_mode);
    if (!goesByPath || inode->number == numberOfHostFile(hostPath)) return inode;
  }
  Inode *inode = allocate(sizeof *inode);
  *inode = (Inode){.next = *bucket, .hostDevice = status->st_dev, .hostNumber = status->st_ino};
  inode->number = hostPath ? numberOfHostFile(hostPath) : newInodeNumber();
  inode->mode = hostPath ? modeOfHostFile(status->st_mode) : status->st_mode;
  struct timespec date = hostPath ? (struct timespec){FIXED_DATE, 0} : timespecOf(wallTime());
  if (hostPath && keepsHostDate(hostPath)) date = status->st_mtim, reportUse(hostPath, DATED);
  inode->accessed = inode->modified = inode->changed = date;
  return *bucket = inode;
}

Inode *inodeAt(const Place *place) { return inodeOf(&place->status, place->origin == ON_HOST ? place->path : NULL); }

Inode *newInode(const struct stat *status, mode_t mode) {
  /* The number must not depend on whether the host has reused the inode. */
  EACH(old, inodes[status->st_ino % BUCKETS]) {
    if (old->hostNumber != status->st_ino || old->hostDevice != status->st_dev) continue;
    REMOVE(inodes[status->st_ino % BUCKETS], old);
    release(old);
    break;
  }
  Inode *inode = inodeOf(status, NULL);
  inode->mode = mode;
  removeJournal(inode);
  return inode;
}

static long describe(struct stat *into, const struct stat *real, Inode *inode, Origin origin) {
  noticeMappedWrites(inode);
  int isFolder = S_ISDIR(inode->mode);
  *into = (struct stat){
    .st_dev = 1, .st_ino = inode->number, .st_mode = inode->mode, .st_uid = USER_ID, .st_gid = USER_ID,
    .st_nlink = isFolder || origin != ON_DISK ? 1 : real->st_nlink,
    .st_size = isFolder ? (off_t)PAGE : real->st_size, .st_blksize = PAGE,
    .st_atim = inode->accessed, .st_mtim = inode->modified, .st_ctim = inode->changed,
  };
  into->st_blocks = PAGE_UP(into->st_size) / 512;
  return 0;
}

static long describeVirtual(struct stat *into, mode_t mode, uint64_t number) {
  struct timespec date = {FIXED_DATE, 0};
  Inode inode = {.number = number, .mode = mode, .accessed = date, .modified = date, .changed = date};
  return describe(into, &(struct stat){0}, &inode, VIRTUAL);
}

long describeFile(File *file, struct stat *status) {
  if (file == NULL) return -EBADF;
  if (file->type != &storedType) return describeVirtual(status, file->type->mode | 0600, file->inodeNumber);
  const StoredFile *stored = (StoredFile *)file;
  struct stat real;
  TRY(HOST(fstat, stored->hostFd, &real));
  return describe(status, &real, stored->inode, stored->origin);
}

SYSCALL(fstat, int fd, struct stat *status) { return describeFile(fileOf(fd), status); }

SYSCALL(newfstatat, int folderFd, const char *path, struct stat *status, int flags) {
  Place place;
  if (flags & AT_EMPTY_PATH && (path == NULL || *path == 0)) {
    if (folderFd != AT_FDCWD) return sys_fstat(folderFd, status);
    path = ".";
  }
  TRY(locateExisting(&place, folderFd, path, flags));
  if (place.origin != VIRTUAL)
    return describe(status, &place.status, inodeAt(&place), place.origin);
  if (!S_ISLNK(place.status.st_mode) || flags & AT_SYMLINK_NOFOLLOW) {
    return describeVirtual(status, place.status.st_mode, hashText(place.path) >> 1);
  }
  File *file = openInProc(place.path);
  describeFile(file, status);
  drop(file);
  return 0;
}

SYSCALL(faccessat2, int folderFd, const char *path, int wanted, int flags) {
  Place place;
  if (wanted & ~(R_OK | W_OK | X_OK)) return -EINVAL;
  TRY(locateExisting(&place, folderFd, path, flags));
  if (place.origin == ON_HOST && wanted & R_OK) TRY(HOST(faccessat, AT_FDCWD, realPathOf(place.path), R_OK));
  return wanted & X_OK && !(place.status.st_mode & 0111) ? -EACCES : 0;
}

SYSCALL(faccessat, int folderFd, const char *path, int wanted) { return sys_faccessat2(folderFd, path, wanted, 0); }

/* Finds a file whose attributes are about to change. A path of NULL means the descriptor's own file. */
static long locateForChange(Place *place, int fd, const char *path, int flags) {
  if (path == NULL && storedFileOf(fd) == NULL) return fileOf(fd) ? -EPERM : -EBADF;
  TRY(locateExisting(place, fd, path ? path : storedFileOf(fd)->path, flags));
  return moveToDisk(place);
}

static int isOpenOnDisk(int fd) { return storedFileOf(fd) && storedFileOf(fd)->origin == ON_DISK; }
static mode_t setMode(Inode *inode, mode_t mode) {
  touchAttributes(inode);
  return hostModeOf(inode->mode = (inode->mode & S_IFMT) | (mode & 07777));
}

SYSCALL(fchmodat, int folderFd, const char *path, mode_t mode) {
  Place place;
  TRY(locateForChange(&place, folderFd, path, 0));
  return HOST(fchmodat, AT_FDCWD, place.diskPath, setMode(inodeAt(&place), mode));
}

SYSCALL(fchmod, int fd, mode_t mode) {
  if (fileOf(fd) && storedFileOf(fd) == NULL) return 0;
  if (!isOpenOnDisk(fd)) return sys_fchmodat(fd, NULL, mode);
  return HOST(fchmod, storedFileOf(fd)->hostFd, setMode(storedFileOf(fd)->inode, mode));
}

static void setDate(struct timespec *date, const struct timespec *wanted) {
  if (wanted == NULL || wanted->tv_nsec == UTIME_NOW) *date = timespecOf(wallTime());
  else if (wanted->tv_nsec != UTIME_OMIT) *date = *wanted;
}

SYSCALL(utimensat, int fd, const char *path, const struct timespec times[2], int flags) {
  Place place;
  int isOpen = path == NULL && isOpenOnDisk(fd);
  if (!isOpen) TRY(locateForChange(&place, fd, path, flags));
  Inode *inode = isOpen ? storedFileOf(fd)->inode : inodeAt(&place);
  noticeMappedWrites(inode);
  setDate(&inode->accessed, times);
  setDate(&inode->modified, times ? times + 1 : NULL);
  touchAttributes(inode);
  return 0;
}

static long checkOwner(int user, int group) {
  return (user == -1 || user == USER_ID) && (group == -1 || group == USER_ID) ? 0 : -EPERM;
}

SYSCALL(fchown, int fd, int user, int group) { return fileOf(fd) ? checkOwner(user, group) : -EBADF; }

SYSCALL(fchownat, int folderFd, const char *path, int user, int group, int flags) {
  TRY(sys_newfstatat(folderFd, path, &(struct stat){0}, flags));
  return checkOwner(user, group);
}

SYSCALL(umask, mode_t mask) {
  mode_t old = self->own.umask;
  self->own.umask = mask & 0777;
  return old;
}
