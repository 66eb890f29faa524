/* System V shared memory, which Postgres uses. */
#include "paths.h"

#include <sys/shm.h>

typedef struct Segment {
  struct Segment *next;
  int id;
  key_t key;
  size_t size;
  StoredFile *memory;
} Segment;

static Segment *segments;

static Segment *segmentWithId(int id) {
  EACH(segment, segments) {
    if (segment->id == id) return segment;
  }
  return NULL;
}

SYSCALL(shmget, key_t key, size_t size, int flags) {
  static int lastId;
  EACH(segment, segments) {
    if (key == IPC_PRIVATE || segment->key != key) continue;
    return flags & IPC_CREAT && flags & IPC_EXCL ? -EEXIST : size > segment->size ? -EINVAL : segment->id;
  }
  if (key != IPC_PRIVATE && !(flags & IPC_CREAT)) return -ENOENT;
  if (size == 0 || flags & SHM_HUGETLB) return -EINVAL;
  segments = duplicate(&(Segment){segments, ++lastId, key, size, memoryFile("shm:", "", 0)}, sizeof(Segment));
  HOST(ftruncate, segments->memory->hostFd, PAGE_UP(size));
  return lastId;
}

SYSCALL(shmat, int id, uintptr_t address, int flags) {
  const Segment *segment = segmentWithId(id);
  if (segment == NULL) return -EINVAL;
  int protection = PROT_READ | (flags & SHM_RDONLY ? 0 : PROT_WRITE),
      sharing = MAP_SHARED | (address ? MAP_FIXED_NOREPLACE : 0);
  return mapShared(address, segment->size, protection, sharing, segment->memory, 0);
}

SYSCALL(shmdt, uintptr_t address) {
  EACH(range, here->shared) {
    if (range->start == address) return sys_munmap(address, range->end - address);
  }
  return -EINVAL;
}

static int attachmentsOf(const Segment *segment) {
  int count = 0;
  EACH(process, processes) {
    if (process->space) EACH(range, process->space->shared) count += range->object == segment->memory->inode->number;
  }
  return count;
}

SYSCALL(shmctl, int id, int command, struct shmid_ds *status) {
  Segment *segment = segmentWithId(id);
  if (segment == NULL) return -EINVAL;
  if (command == IPC_STAT) {
    *status = (struct shmid_ds){.shm_perm = {.uid = USER_ID, .gid = USER_ID}, .shm_segsz = segment->size};
    status->shm_nattch = attachmentsOf(segment);
    return 0;
  }
  if (command != IPC_RMID) UNSUPPORTED("used shmctl command %d, which is not supported", command);
  REMOVE(segments, segment);
  drop(&segment->memory->file);
  release(segment);
  return 0;
}
