/*
 * Writes and syncs. A write reaches the real file at once, as it would reach the page cache, and the
 * data that it replaces goes into a journal. On power loss, the simulator (native-disk.ts) uses the
 * journal to undo writes that were not synced.
 *
 * Each written file has a journal named after its inode, and a hard link that keeps the inode from
 * being reused. Writes through stdio or a memory mapping bypass the journal and are never undone.
 */
#include "library.h"

#include <fcntl.h>
#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

/* The start of a journal. Writes are numbered from 1. */
typedef struct {
  int64_t written, synced; /* the numbers of the last write and of the last durable one */
  int64_t end;             /* where the next entry goes */
} Journal;

/* One write. It is followed by the `savedLength` bytes that it replaced. */
typedef struct {
  int64_t number, offset, length, previousSize, savedLength;
} Entry;

static long openInJournal(const struct stat *file, const char *suffix, int flags) {
  char name[40];
  snprintf(name, sizeof name, "%llu%s", (unsigned long long)file->st_ino, suffix);
  return RAW(SYS_openat, JOURNAL_FD, name, flags, 0600);
}

/* Returns the journal's descriptor, or a negative number if the file has never been written. */
static long openJournal(const struct stat *file, Journal *journal) {
  long fd = openInJournal(file, "", O_RDWR);
  *journal = (Journal){.end = sizeof *journal};
  if (fd >= 0) RAW(SYS_pread64, fd, journal, sizeof *journal, 0);
  return fd;
}

static long createJournal(int fd, const struct stat *file) {
  char path[40], link[40];
  snprintf(path, sizeof path, "/proc/self/fd/%d", fd);
  snprintf(link, sizeof link, "%llu.link", (unsigned long long)file->st_ino);
  long error = RAW(SYS_linkat, AT_FDCWD, path, JOURNAL_FD, link, AT_SYMLINK_FOLLOW);
  return error < 0 ? error : openInJournal(file, "", O_RDWR | O_CREAT);
}

static int closeJournal(int fd, const Journal *journal) {
  long written = RAW(SYS_pwrite64, fd, journal, sizeof *journal, 0);
  RAW(SYS_close, fd);
  return written == sizeof *journal;
}

/* Reads through the link, because the program's own descriptor may be write-only. */
static int saveBytes(const struct stat *file, const Entry *entry, int journal, int64_t at) {
  static char bytes[1 << 16];
  long source = openInJournal(file, ".link", O_RDONLY);
  int64_t saved = 0;
  while (saved < entry->savedLength) {
    int64_t left = entry->savedLength - saved;
    long count = RAW(SYS_pread64, source, bytes, left < (int64_t)sizeof bytes ? left : (int64_t)sizeof bytes, entry->offset + saved);
    if (count <= 0 || RAW(SYS_pwrite64, journal, bytes, count, at + saved) != count) break;
    saved += count;
  }
  RAW(SYS_close, source);
  return saved == entry->savedLength;
}

/* Returns false if the journal could not be written. */
static int recordWrite(int fd, const struct stat *file, int64_t offset, int64_t length) {
  Journal journal;
  long journalFd = openJournal(file, &journal);
  if (journalFd < 0) journalFd = createJournal(fd, file);
  if (journalFd < 0) return 0;
  int64_t existing = offset < file->st_size ? file->st_size - offset : 0;
  Entry entry = {++journal.written, offset, length, file->st_size, length < existing ? length : existing};
  int isRecorded = RAW(SYS_pwrite64, journalFd, &entry, sizeof entry, journal.end) == sizeof entry;
  if (entry.savedLength > 0) isRecorded &= saveBytes(file, &entry, journalFd, journal.end + sizeof entry);
  journal.end += sizeof entry + entry.savedLength;
  return closeJournal(journalFd, &journal) && isRecorded;
}

static void markSynced(const struct stat *file, int64_t number) {
  Journal journal;
  long fd = openJournal(file, &journal);
  if (journal.synced < number) journal.synced = number;
  if (journal.synced == journal.written) journal.end = sizeof journal;
  closeJournal(fd, &journal);
}

/* Syncing takes virtual time, unless the file has no unsynced writes. Directories never have any. */
int fsync(int fd) {
  struct stat file;
  long error = RAW(SYS_fstat, fd, &file);
  if (error < 0 || self == NULL || !S_ISREG(file.st_mode)) return result(error);
  Journal journal;
  RAW(SYS_close, openJournal(&file, &journal));
  if (journal.synced == journal.written) return 0;
  self->syncTicket = ++world->syncTickets;
  while (self->syncTicket) parkOnKey(&self->syncTicket, NEVER);
  if (self->syncIsDurable) markSynced(&file, journal.written);
  return 0;
}
ALIAS(fdatasync, fsync);

/* This call only starts writeback, and guarantees nothing. */
int sync_file_range(int fd, off64_t offset, off64_t length, unsigned flags) { return 0; }

static void countTowardCrash(void) {
  if (world->writesUntilCrash == 0 || --world->writesUntilCrash > 0) return;
  world->atCrashPoint = 1;
  for (;;) parkOnKey(&world->atCrashPoint, NEVER);
}

static long writeParts(int fd, const struct iovec *parts, int count, off_t offset) {
  return offset < 0 ? RAW(SYS_writev, fd, parts, count) : RAW(SYS_pwritev, fd, parts, count, offset);
}

static long writeFile(int fd, const struct stat *file, const struct iovec *parts, int count, off_t offset) {
  countTowardCrash();
  int64_t start = offset, length = 0;
  if (RAW(SYS_fcntl, fd, F_GETFL) & O_APPEND) start = file->st_size;
  else if (offset < 0) start = RAW(SYS_lseek, fd, 0, SEEK_CUR);
  for (int i = 0; i < count; i++) length += parts[i].iov_len;
  /* Overwriting needs no new space. */
  if (world->diskError == EIO || (world->diskError && start + length > file->st_size)) return -world->diskError;
  if (!recordWrite(fd, file, start, length)) reportFailure("its writes cannot be recorded; the temporary folder may be full");
  long written = writeParts(fd, parts, count, offset);
  if (written == -ENOSPC) reportFailure("the temporary folder is full");
  if (written > 0 && descriptorOf(fd)->syncsWrites) fsync(fd);
  return written;
}

int writeToDisk(int fd, const struct iovec *parts, int count, off_t offset, long *written) {
  struct stat file;
  if (RAW(SYS_fstat, fd, &file) < 0 || !S_ISREG(file.st_mode)) return 0;
  int isDurable = self && file.st_nlink > 0 && file.st_ino != world->consoleInode;
  *written = isDurable ? writeFile(fd, &file, parts, count, offset) : writeParts(fd, parts, count, offset);
  return 1;
}

ssize_t pwritev(int fd, const struct iovec *parts, int count, off_t offset) {
  long written;
  if (offset < 0 || !writeToDisk(fd, parts, count, offset, &written)) written = RAW(SYS_pwritev, fd, parts, count, offset);
  return result(written);
}
ALIAS(pwritev64, pwritev);

ssize_t pwrite(int fd, const void *bytes, size_t length, off_t offset) {
  return pwritev(fd, &(struct iovec){(void *)bytes, length}, 1, offset);
}
ALIAS(pwrite64, pwrite);
