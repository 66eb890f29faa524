/* File locks, from fcntl and from flock. */
#include "paths.h"

#include <sys/file.h>

typedef struct Lock {
  struct Lock *next;
  /* A process, or an open file. */
  const void *owner;
  int process, type;
  /* The locks of flock cover the single byte at -1, so they never meet those of fcntl. */
  off_t start, end;
} Lock;

/* Stands for all locks in a set of awaited files. */
#define LOCKS_BIT 1ull

static int overlaps(const Lock *a, const Lock *b) { return a->start < b->end && b->start < a->end; }

static const Lock *conflictOf(const Inode *inode, const Lock *wanted) {
  EACH(lock, inode->locks) {
    int isExclusive = lock->type == F_WRLCK || wanted->type == F_WRLCK;
    if (lock->owner != wanted->owner && isExclusive && overlaps(lock, wanted)) return lock;
  }
  return NULL;
}

static void addLock(Inode *inode, Lock lock) {
  lock.next = inode->locks;
  if (lock.start < lock.end) inode->locks = duplicate(&lock, sizeof lock);
}

static void unlock(Inode *inode, const Lock *range) {
  for (Lock *lock = inode->locks, *next; lock; lock = next) {
    next = lock->next;
    if (lock->owner != range->owner || !overlaps(lock, range)) continue;
    REMOVE(inode->locks, lock);
    addLock(inode, (Lock){NULL, lock->owner, lock->process, lock->type, lock->start, range->start});
    addLock(inode, (Lock){NULL, lock->owner, lock->process, lock->type, range->end, lock->end});
    release(lock);
    EACH(thread, threads) thread->isReady |= (thread->wait.files & LOCKS_BIT) != 0;
  }
}

void releaseLocks(Inode *inode, const void *owner) {
  unlock(inode, &(Lock){.owner = owner, .start = -1, .end = INT64_MAX});
}

static long setLock(Inode *inode, Lock wanted, int waits) {
  mayPreempt();
  if (wanted.type != F_UNLCK && conflictOf(inode, &wanted)) {
    current->wait.files |= LOCKS_BIT;
    return waits ? BLOCKED : -EAGAIN;
  }
  unlock(inode, &wanted);
  if (wanted.type != F_UNLCK) addLock(inode, wanted);
  return 0;
}

static long readRange(Lock *lock, StoredFile *file, const struct flock *request) {
  struct stat status;
  describeFile(&file->file, &status);
  if (request->l_whence < SEEK_SET || request->l_whence > SEEK_END) return -EINVAL;
  off_t origins[] = {0, HOST(lseek, file->hostFd, 0, SEEK_CUR), status.st_size};
  off_t from = origins[request->l_whence] + request->l_start, length = request->l_len;
  lock->start = length < 0 ? from + length : from;
  lock->end = length < 0 ? from : length == 0 || length > INT64_MAX - MAX(from, 0) ? INT64_MAX : from + length;
  return lock->start < 0 ? -EINVAL : 0;
}

long controlLock(StoredFile *file, int command, struct flock *request) {
  int isOfFile = command >= F_OFD_GETLK, type = request->l_type, access = file->file.flags & O_ACCMODE;
  Lock wanted = {.owner = isOfFile ? (void *)file : self, .process = isOfFile ? -1 : self->id, .type = type};
  if (type != F_RDLCK && type != F_WRLCK && type != F_UNLCK) return -EINVAL;
  TRY(readRange(&wanted, file, request));
  if (command != F_GETLK && command != F_OFD_GETLK) {
    if ((type == F_RDLCK && access == O_WRONLY) || (type == F_WRLCK && access == O_RDONLY)) return -EBADF;
    return setLock(file->inode, wanted, command == F_SETLKW || command == F_OFD_SETLKW);
  }
  const Lock *held = conflictOf(file->inode, &wanted);
  request->l_type = held ? held->type : F_UNLCK;
  if (held == NULL) return 0;
  request->l_whence = SEEK_SET;
  request->l_start = held->start;
  request->l_len = held->end == INT64_MAX ? 0 : held->end - held->start;
  request->l_pid = held->process;
  return 0;
}

SYSCALL(flock, int fd, int operation) {
  StoredFile *file = storedFileOf(fd);
  int kind = operation & ~LOCK_NB;
  if (file == NULL) return fileOf(fd) ? 0 : -EBADF;
  if (kind != LOCK_SH && kind != LOCK_EX && kind != LOCK_UN) return -EINVAL;
  Lock wanted = {.owner = file, .type = kind == LOCK_SH ? F_RDLCK : kind == LOCK_EX ? F_WRLCK : F_UNLCK, .start = -1};
  /* Changing a lock gives up the old one first, so two holders of a shared lock cannot deadlock. */
  unlock(file->inode, &wanted);
  return setLock(file->inode, wanted, !(operation & LOCK_NB));
}
