/* Files that are mapped into memory. Writes through a mapping do not trap, so they are noticed afterward. */
#include "paths.h"

/* A larger file is assumed to have changed before each msync. */
enum { LARGEST_COMPARED = 16 << 20 };

static uint64_t digestOf(const StoredFile *file) {
  static uint64_t words[8192];
  uint64_t digest = 0;
  for (long at = 0, length; (length = HOST(pread64, file->hostFd, words, sizeof words, at)) > 0; at += length) {
    memset((char *)words + length, 0, -length & 7);
    for (long i = 0; i < (length + 7) / 8; i++) {
      if (words[i]) digest += nextRandom(&(uint64_t){words[i] ^ nextRandom(&(uint64_t){at + i})});
    }
  }
  return digest;
}

static int isCompared(const StoredFile *file) {
  struct stat status;
  return HOST(fstat, file->hostFd, &status) == 0 && status.st_size <= LARGEST_COMPARED;
}

void watchMappedWrites(StoredFile *file) {
  if (file->isVolatile || file->inode->isMappedForWriting) return;
  forgetHoles(file->inode);
  file->inode->isMappedForWriting = 1;
  if (isCompared(file)) file->inode->digest = digestOf(file);
}

void noticeMappedWrites(Inode *inode) {
  if (!inode->isMappedForWriting) return;
  EACH(file, storedFiles) {
    if (file->inode != inode || file->file.flags & O_PATH) continue;
    uint64_t digest = isCompared(file) ? digestOf(file) : inode->digest;
    if (digest != inode->digest) touch(inode), inode->hasMappedWrites = 1;
    inode->digest = digest;
    return;
  }
}

void followCopies(void) {
  here->hasStaleRanges = 0;
  EACH(range, here->shared) {
    if (!range->isOfHostFile || range->file->origin != ON_DISK) continue;
    HOST(mmap, range->start, range->end - range->start, range->protection, MAP_SHARED | MAP_FIXED, range->file->hostFd,
         range->offset);
    range->isOfHostFile = 0;
  }
}

/* Syncs whole files, as Linux may. */
SYSCALL(msync, uintptr_t address, size_t size, int flags) {
  if (current->wait.syncTicket) return BLOCKED;
  if (flags & ~(MS_SYNC | MS_ASYNC | MS_INVALIDATE) || (flags & MS_SYNC && flags & MS_ASYNC)) return -EINVAL;
  TRY(HOST(msync, address, size, MS_ASYNC));
  long result = 0;
  EACH(range, here->shared) {
    if (range->file == NULL || range->end <= address || range->start >= address + size) continue;
    Inode *inode = range->file->inode;
    if (inode->isMappedForWriting && !isCompared(range->file)) touch(inode), inode->hasMappedWrites = 1;
    /* Syncs complete in order, so the call waits for the last one. */
    long outcome = flags & MS_SYNC ? awaitSync(range->file, 0) : 0;
    if (outcome != 0) result = outcome;
  }
  return result;
}
