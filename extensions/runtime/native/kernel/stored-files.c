/* Opening the files of the host and of the disk, and the calls that only they have. */
#include "paths.h"

enum { KEPT_FLAGS = O_ACCMODE | O_APPEND | O_NONBLOCK | O_SYNC | O_PATH };

StoredFile *storedFiles;

static long readStored(File *file, Buffers into) {
  const StoredFile *stored = (StoredFile *)file;
  return S_ISDIR(stored->inode->mode) ? -EISDIR : HOST(readv, stored->hostFd, into.parts, into.count);
}

static long writeStored(File *file, Buffers from) { return writeToDisk((StoredFile *)file, from, -1); }

static void closeStored(File *file) {
  StoredFile *stored = (StoredFile *)file;
  REMOVE(storedFiles, stored);
  releaseLocks(stored->inode, file);
  if (--stored->inode->openings == 0) closeJournal(stored->inode);
  if (stored->inode->openings == 0 && stored->inode->isUnlinked) {
    struct stat status;
    HOST(fstat, stored->hostFd, &status);
    resizeBlocks(stored->inode, status.st_size, 0);
    stored->inode->isUnlinked = 0;
  }
  HOST(close, stored->hostFd);
  release(stored->entries.bytes);
  release(stored->path);
}

const FileType storedType = {.read = readStored, .write = writeStored, .close = closeStored};

StoredFile *storedFileOf(int fd) {
  return fileOf(fd) && fileOf(fd)->type == &storedType ? (StoredFile *)fileOf(fd) : NULL;
}

int isVolatilePath(const char *path) { return afterPrefix(path, "/dev/") != NULL; }

static StoredFile *newStored(int hostFd, Origin origin, Inode *inode, const char *path, int flags) {
  StoredFile *stored = newFile(&storedType, sizeof *stored, flags & KEPT_FLAGS);
  stored->hostFd = hostFd;
  stored->origin = origin;
  stored->inode = inode;
  stored->path = copyText(path);
  stored->isVolatile = isVolatilePath(path);
  stored->next = storedFiles;
  storedFiles = stored;
  inode->openings++;
  return stored;
}

static long checkHostLimits(long fd) {
  if (fd == -EMFILE || fd == -ENFILE) unsupported("needs more open files than the host allows");
  return fd;
}

long openOnHost(const Place *place, int flags) {
  if (place->origin != ON_HOST) return checkHostLimits(HOST(openat, AT_FDCWD, place->diskPath, flags | O_NOFOLLOW));
  if (S_ISREG(place->status.st_mode)) reportUse(place->path, OPENED);
  return checkHostLimits(HOST(openat, AT_FDCWD, realPathOf(place->path), (flags & O_PATH) | O_RDONLY | O_NOFOLLOW));
}

void replaceInode(Inode *original, const struct stat *status, const char *diskPath) {
  Inode *copy = inodeOf(status, NULL), identity = *copy;
  *copy = *original;
  copy->next = identity.next;
  copy->hostDevice = identity.hostDevice;
  copy->hostNumber = identity.hostNumber;
  original->locks = NULL;
  original->openings = 0;
  EACH(stored, storedFiles) {
    if (stored->inode != original) continue;
    int fd = checkHostLimits(HOST(openat, AT_FDCWD, diskPath, (stored->file.flags & O_PATH) | O_NOFOLLOW));
    HOST(lseek, fd, HOST(lseek, stored->hostFd, 0, SEEK_CUR), SEEK_SET);
    HOST(close, stored->hostFd);
    stored->hostFd = fd;
    stored->origin = ON_DISK;
    stored->inode = copy;
  }
  EACH(process, processes) {
    if (process->space) process->space->hasStaleRanges = 1;
  }
}

StoredFile *memoryFile(const char *name, const void *bytes, size_t length) {
  struct stat status;
  int fd = checkHostLimits(HOST(memfd_create, "", 0));
  HOST(pwrite64, fd, bytes, length, 0);
  HOST(fstat, fd, &status);
  StoredFile *stored = newStored(fd, ON_DISK, newInode(&status, S_IFREG | 0600), name, O_RDWR);
  stored->isVolatile = 1;
  return stored;
}

SYSCALL(memfd_create, UNUSED const char *name, unsigned flags) {
  return install(&memoryFile("memfd:", "", 0)->file, flags & MFD_CLOEXEC ? O_CLOEXEC : 0);
}

static long openPlace(Place *place, int flags) {
  mode_t mode = place->status.st_mode;
  int writes = !(flags & O_PATH) && flags & (O_ACCMODE | O_TRUNC);
  if (flags & O_DIRECTORY && !S_ISDIR(mode)) return -ENOTDIR;
  if (S_ISLNK(mode) && flags & O_NOFOLLOW && !(flags & O_PATH)) return -ELOOP;
  if (S_ISDIR(mode) && (writes || flags & O_CREAT)) return -EISDIR;
  if (S_ISSOCK(mode) && !(flags & O_PATH)) return -ENXIO;
  if (S_ISCHR(mode)) return install(newFile(deviceAt(place->path), sizeof(File), flags & KEPT_FLAGS), flags);
  if (place->origin == VIRTUAL) return install(openInProc(place->path), flags);
  if (writes) TRY(moveToDisk(place));
  /* A write must be able to read what it replaces. */
  long fd = openOnHost(place, writes ? O_RDWR | (flags & O_TRUNC) : flags & O_PATH);
  TRY(fd);
  Inode *inode = inodeAt(place);
  if (writes && flags & O_TRUNC) touch(inode);
  if (writes && flags & O_TRUNC && !isVolatilePath(place->path)) resizeBlocks(inode, place->status.st_size, 0);
  return install(&newStored(fd, place->origin, inode, place->path, flags)->file, flags);
}

SYSCALL(openat, int folderFd, const char *path, int flags, mode_t mode) {
  Place place;
  int mustBeNew = flags & O_CREAT && flags & O_EXCL;
  /* Not all file systems have this, so programs fall back to a named file. */
  if ((flags & O_TMPFILE) == O_TMPFILE) return lacking("O_TMPFILE", -EOPNOTSUPP);
  TRY(locate(&place, folderFd, path, flags & O_NOFOLLOW || mustBeNew ? AT_SYMLINK_NOFOLLOW : 0));
  if (place.origin != MISSING) return mustBeNew ? -EEXIST : openPlace(&place, flags);
  if (strcmp(place.path, "/dev/ptmx") == 0) return lacking("pseudoterminals", -ENOENT);
  if (!(flags & O_CREAT)) return -ENOENT;
  if (path[strlen(path) - 1] == '/') return -EISDIR;
  TRY(createNode(&place, S_IFREG | (mode & 07777)));
  return openPlace(&place, flags);
}

SYSCALL(lseek, int fd, off_t offset, int whence) {
  StoredFile *stored = storedFileOf(fd);
  if (stored == NULL) return fileOf(fd) == NULL ? -EBADF : fileOf(fd)->type->events ? -ESPIPE : 0;
  if (S_ISDIR(stored->inode->mode)) {
    if (offset < 0 || (whence != SEEK_SET && (whence != SEEK_CUR || offset != 0))) return -EINVAL;
    return whence == SEEK_SET ? stored->position = offset : stored->position;
  }
  if (whence != SEEK_DATA && whence != SEEK_HOLE) return HOST(lseek, stored->hostFd, offset, whence);
  /* The positions of holes would depend on the host's file system, so there are none. */
  struct stat status;
  HOST(fstat, stored->hostFd, &status);
  if (offset < 0 || offset >= status.st_size) return -ENXIO;
  return HOST(lseek, stored->hostFd, whence == SEEK_DATA ? offset : status.st_size, SEEK_SET);
}

SYSCALL(ftruncate, int fd, off_t size) {
  StoredFile *stored = storedFileOf(fd);
  if (fileOf(fd) == NULL) return -EBADF;
  if (stored == NULL || (stored->file.flags & O_ACCMODE) == O_RDONLY) return -EINVAL;
  struct stat status;
  HOST(fstat, stored->hostFd, &status);
  if (size > status.st_size) TRY(checkFileSize(size));
  checkUnwatched(stored->path);
  touch(stored->inode);
  TRY(HOST(ftruncate, stored->hostFd, size));
  if (!stored->isVolatile) resizeBlocks(stored->inode, status.st_size, size);
  return 0;
}

SYSCALL(truncate, const char *path, off_t size) {
  long fd = sys_openat(AT_FDCWD, path, O_WRONLY, 0);
  TRY(fd);
  long result = sys_ftruncate(fd, size);
  sys_close(fd);
  return result;
}
