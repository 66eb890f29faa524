/*
 * Writes, syncs and the disk's faults. A write reaches the host's file at once, as it would reach the page
 * cache, and the bytes that it replaces go into the file's journal. On power loss, the simulator
 * (native-disk.ts) uses the journal to undo the writes that were not synced.
 */
#include "paths.h"

#include <linux/falloc.h>
#include <sys/statfs.h>

/* The start of a journal. Writes are numbered from 1. */
typedef struct {
  int64_t written, synced;
  /* The offset of the next entry. */
  int64_t end;
} Header;

/* One write. It is followed by the `savedLength` bytes that it replaced. */
typedef struct {
  int64_t number, offset, length, previousSize, savedLength;
} Entry;

typedef struct Journal {
  Header header;
  int hostFd;
} Journal;

/* A sync that the simulator has not completed yet. */
typedef struct Sync {
  struct Sync *next;
  int64_t ticket, lastWrite;
  StoredFile *file;
} Sync;

int64_t writesUntilCrash;
static int isFailing;
static Sync *syncs;

void setDiskState(int64_t writes, char health) {
  writesUntilCrash = writes;
  isFailing = health == 'e';
  setDiskFull(health == 'f');
}

static char *journalPath(char path[40], const Inode *inode) {
  format(path, "../journal/%ld", (long)inode->hostNumber);
  return path;
}

void removeJournal(const Inode *inode) { HOST(unlinkat, AT_FDCWD, journalPath((char[40]){0}, inode), 0); }

void closeJournal(Inode *inode) {
  if (inode->journal) HOST(close, inode->journal->hostFd);
  release(inode->journal);
  inode->journal = NULL;
}

static void writeJournal(const Journal *journal, const void *bytes, long length, int64_t offset) {
  if (HOST(pwrite64, journal->hostFd, bytes, length, offset) != length) checkSpace(-ENOSPC);
}

static Journal *journalOf(Inode *inode) {
  if (inode->journal) return inode->journal;
  Journal *journal = allocate(sizeof *journal);
  journal->hostFd = HOST(openat, AT_FDCWD, journalPath((char[40]){0}, inode), O_RDWR | O_CREAT, 0600);
  journal->header.end = sizeof(Header);
  if (HOST(pread64, journal->hostFd, &journal->header, sizeof(Header), 0) <= 0) {
    writeJournal(journal, &journal->header, sizeof(Header), 0);
  }
  return inode->journal = journal;
}

static void recordWrite(const StoredFile *file, int64_t offset, int64_t length, int64_t size) {
  static Queue record;
  Journal *journal = journalOf(file->inode);
  Entry entry = {++journal->header.written, offset, length, size, MIN(length, MAX(0, size - offset))};
  record.from = record.to;
  push(&record, &entry, sizeof entry);
  if (entry.savedLength > 0) HOST(pread64, file->hostFd, extend(&record, entry.savedLength), entry.savedLength, offset);
  writeJournal(journal, front(&record), queued(&record), journal->header.end);
  journal->header.end += queued(&record);
  writeJournal(journal, &journal->header, sizeof(Header), 0);
}

long awaitSync(StoredFile *file, long result) {
  static int64_t lastTicket;
  if (file->origin != ON_DISK || file->isVolatile || !S_ISREG(file->inode->mode)) return result;
  const Header *header = &journalOf(file->inode)->header;
  noticeMappedWrites(file->inode);
  if (header->synced == header->written && !file->inode->hasMappedWrites) return result;
  if (isFailing) return -EIO;
  file->inode->hasMappedWrites = 0;
  retain(&file->file);
  syncs = duplicate(&(Sync){syncs, ++lastTicket, header->written, file}, sizeof(Sync));
  sendMessage('F', 0, (int64_t[]){0, lastTicket}, 2 * sizeof(int64_t));
  current->wait.syncTicket = lastTicket;
  current->wait.bytesDone = result;
  current->wait.isUninterruptible = 1;
  return BLOCKED;
}

void finishSync(int64_t ticket, int isDurable) {
  Sync *sync = syncs;
  while (sync->ticket != ticket) sync = sync->next;
  Journal *journal = journalOf(sync->file->inode);
  if (isDurable) journal->header.synced = MAX(journal->header.synced, sync->lastWrite);
  if (journal->header.synced == journal->header.written) journal->header.end = sizeof(Header);
  writeJournal(journal, &journal->header, sizeof(Header), 0);
  EACH(thread, threads) {
    if (thread->wait.syncTicket == ticket) finishCall(thread, thread->wait.bytesDone);
  }
  drop(&sync->file->file);
  REMOVE(syncs, sync);
  release(sync);
}

/* Returns how many of the bytes the disk takes, or an error. Unless `isPartial`, it must take them all. */
static long claimSpace(const StoredFile *file, off_t size, off_t start, off_t length, int isPartial) {
  if (file->isVolatile) return length;
  if (isFailing) return -EIO;
  off_t fitting = lengthThatFits(file->inode, size, start, length);
  if (fitting < (isPartial ? 1 : length)) return -ENOSPC;
  allocateBlocks(file->inode, size, start, start + fitting);
  return fitting;
}

long checkFileSize(off_t size) {
  if ((rlim_t)size <= self->own.limits[RLIMIT_FSIZE].rlim_cur) return 0;
  signalThread(current, SIGXFSZ, (Cause){SI_USER, self->id, 0});
  return -EFBIG;
}

/* Returns the first `length` bytes of the buffers. The result is valid until the next call. */
static Buffers shortened(Buffers from, size_t length) {
  static Queue bytes;
  static struct iovec part;
  bytes.from = bytes.to;
  part = (struct iovec){extend(&bytes, length), length};
  copyFromBuffers(part.iov_base, from, 0, length);
  return buffersOf(&part, 1);
}

long writeToDisk(StoredFile *file, Buffers from, off_t offset) {
  struct stat status;
  if (current->wait.syncTicket) return BLOCKED;
  if (from.length == 0) return 0;
  HOST(fstat, file->hostFd, &status);
  off_t start = file->file.flags & O_APPEND ? status.st_size
                : offset >= 0               ? offset
                                            : HOST(lseek, file->hostFd, 0, SEEK_CUR);
  TRY(checkFileSize(start + 1));
  rlim_t allowed = self->own.limits[RLIMIT_FSIZE].rlim_cur - start;
  int isDurable = !file->isVolatile && status.st_nlink > 0;
  if (isDurable && writesUntilCrash > 0 && --writesUntilCrash == 0) {
    sendMessage('N', 0, NULL, 0);
    /* The simulator ends the machine, or else lets it continue. */
    endTurn(now);
  }
  long taken = claimSpace(file, status.st_size, start, MIN(from.length, allowed), 1);
  TRY(taken);
  if ((size_t)taken < from.length) from = shortened(from, taken);
  checkUnwatched(file->path);
  if (isDurable) recordWrite(file, start, from.length, status.st_size);
  long written = checkSpace(HOST(pwritev, file->hostFd, from.parts, from.count, start));
  TRY(written);
  if (offset < 0) HOST(lseek, file->hostFd, start + written, SEEK_SET);
  touch(file->inode);
  return isDurable && file->file.flags & O_DSYNC ? awaitSync(file, written) : written;
}

SYSCALL(fsync, int fd) {
  if (current->wait.syncTicket) return BLOCKED;
  return storedFileOf(fd) ? awaitSync(storedFileOf(fd), 0) : fileOf(fd) ? -EINVAL : -EBADF;
}
REGISTER_CALL(fdatasync, sys_fsync);

SYSCALL(fallocate, int fd, int mode, off_t offset, off_t length) {
  StoredFile *file = storedFileOf(fd);
  struct stat status;
  if (offset < 0 || length <= 0) return -EINVAL;
  if (fileOf(fd) == NULL || (fileOf(fd)->flags & O_ACCMODE) == O_RDONLY) return -EBADF;
  if (file == NULL) return -ESPIPE;
  if (mode & ~FALLOC_FL_KEEP_SIZE) return -EOPNOTSUPP;
  HOST(fstat, file->hostFd, &status);
  if (length > INT64_MAX - (off_t)PAGE - offset) return -EFBIG;
  int grows = offset + length > status.st_size && !(mode & FALLOC_FL_KEEP_SIZE);
  if (!grows && missingSpace(file->inode, status.st_size, offset, offset + length) == 0) return 0;
  if (grows) TRY(checkFileSize(offset + length));
  TRY(claimSpace(file, status.st_size, offset, length, 0));
  file->inode->reserved = MAX(file->inode->reserved, offset + length);
  return grows ? HOST(ftruncate, file->hostFd, offset + length) : 0;
}

static long describeDisk(struct statfs *disk) {
  enum { EXT4 = 0xef53, BLOCKS = 1 << 24 };
  long available = freeSpace() / PAGE;
  *disk = (struct statfs){
    .f_type = EXT4, .f_bsize = PAGE, .f_frsize = PAGE, .f_blocks = BLOCKS, .f_bfree = available, .f_bavail = available,
    .f_files = BLOCKS, .f_ffree = BLOCKS / 2, .f_namelen = NAME_MAX,
  };
  return 0;
}

SYSCALL(fstatfs, int fd, struct statfs *disk) { return fileOf(fd) ? describeDisk(disk) : -EBADF; }

SYSCALL(statfs, const char *path, struct statfs *disk) {
  Place place;
  TRY(locateExisting(&place, AT_FDCWD, path, 0));
  return describeDisk(disk);
}
