/* Memory mappings. The kernel chooses every address, so the host's address randomization has no effect. */
#include "paths.h"

#define KERNEL_START ((uintptr_t)firstInstruction)
#define KERNEL_END ((uintptr_t)lastVariable)
#define ANONYMOUS (MAP_PRIVATE | MAP_ANONYMOUS)

static int isForPrograms(uintptr_t address, size_t size) {
  if (size > OWN_START || address > OWN_START - size) return 0;
  return address + size <= KERNEL_START || address >= KERNEL_END;
}

static void requireForPrograms(uintptr_t address, size_t size) {
  if (!isForPrograms(address, size)) UNSUPPORTED("changed the mapping at 0x%lx, which the kernel reserves", address);
}

static void rememberShared(Space *space, SharedRange range) {
  range.next = space->shared;
  if (range.file) retain(&range.file->file);
  space->shared = duplicate(&range, sizeof range);
}

void forgetShared(Space *space, uintptr_t start, size_t size) {
  uintptr_t stop = start + PAGE_UP(size);
  for (SharedRange *range = space->shared, *next; range; range = next) {
    next = range->next;
    if (range->end <= start || range->start >= stop) continue;
    SharedRange rest = *range;
    rest.start = stop;
    rest.offset += stop - range->start;
    if (range->end > stop) rememberShared(space, rest);
    range->end = start;
    if (range->start < start) continue;
    REMOVE(space->shared, range);
    if (range->file) noticeMappedWrites(range->file->inode), drop(&range->file->file);
    release(range);
  }
}

void applyStackLimit(void) {
  size_t size = MAX(STACK_SIZE, MIN(self->own.limits[RLIMIT_STACK].rlim_cur, LARGEST_STACK)) & -PAGE;
  HOST(mprotect, STACK_END - size, size, PROT_READ | PROT_WRITE);
}

void clearMemory(void) {
  HOST(munmap, 0, KERNEL_START);
  HOST(munmap, KERNEL_END, OWN_START - KERNEL_END);
  forgetShared(here, 0, OWN_START);
  here->nextMapping = MAPPINGS_START;
  here->programBreak = BREAK_START;
}

long mapMemory(uintptr_t address, size_t size, int protection, int flags, int hostFd, off_t offset) {
  if (flags & (MAP_FIXED | MAP_FIXED_NOREPLACE)) {
    if (flags & MAP_FIXED_NOREPLACE && !isForPrograms(address, size)) return -EEXIST;
    requireForPrograms(address, size);
    long result = HOST(mmap, address, size, protection, flags, hostFd, offset);
    if (!FAILED(result)) forgetShared(here, address, size);
    return result;
  }
  flags |= MAP_FIXED_NOREPLACE;
  int hasHint = address >= 1 << 20 && isForPrograms(address, size);
  long result = hasHint ? HOST(mmap, address & -PAGE, size, protection, flags, hostFd, offset) : -EEXIST;
  if (size > STACK_END - MAPPINGS_START) return -ENOMEM;
  /* There are 64 TB of addresses, so freed ones are reused only after all the others. */
  for (uintptr_t skipped = 0; result == -EEXIST; skipped = 1 << 30) {
    here->nextMapping += skipped;
    if (here->nextMapping + size > STACK_END) here->nextMapping = MAPPINGS_START;
    result = HOST(mmap, here->nextMapping, size, protection, flags, hostFd, offset);
    if (!FAILED(result)) here->nextMapping += PAGE_UP(size);
  }
  return result;
}

long mapShared(uintptr_t address, size_t size, int protection, int flags, StoredFile *file, off_t offset) {
  long start = mapMemory(address, size, protection, flags, file ? file->hostFd : -1, offset);
  if (FAILED(start)) return start;
  uint64_t object = file ? file->inode->number : newInodeNumber();
  int isOfHostFile = file && file->origin == ON_HOST;
  rememberShared(here, (SharedRange){NULL, start, start + PAGE_UP(size), offset, object, protection, file, isOfHostFile});
  if (file && protection & PROT_WRITE) watchMappedWrites(file);
  return start;
}

/* C++'s random_device asks the CPU. Other code is left alone, because its data could look like those instructions. */
static long mapCode(uintptr_t address, size_t size, int protection, int flags, StoredFile *file, off_t offset) {
  struct stat status;
  long start = mapMemory(address, size, protection, flags, file->hostFd, offset);
  const char *name = strrchr(file->path, '/');
  if (FAILED(start) || name == NULL || !afterPrefix(name, "/libstdc++")) return start;
  HOST(fstat, file->hostFd, &status);
  if (HOST(mprotect, start, size, PROT_READ | PROT_WRITE) < 0) return start;
  cpuTrapRandom((unsigned char *)start, MIN((off_t)size, MAX(0, status.st_size - offset)));
  HOST(mprotect, start, size, protection);
  return start;
}

SYSCALL(mmap, uintptr_t address, size_t size, int protection, int flags, int fd, off_t offset) {
#ifdef MAP_32BIT
  if (flags & MAP_32BIT && !(flags & MAP_FIXED)) return lacking("MAP_32BIT", -ENOMEM);
#endif
  /* The outcome of these would depend on the host. */
  if (flags & MAP_HUGETLB) return -ENOMEM;
  flags &= ~(MAP_LOCKED | MAP_POPULATE);
  File *file = flags & MAP_ANONYMOUS ? NULL : fileOf(fd);
  if (file == NULL && !(flags & MAP_ANONYMOUS)) return -EBADF;
  if (file && file->type == &zeroType) file = NULL, flags |= MAP_ANONYMOUS;
  if (file && file->type != &storedType) return -ENODEV;
  StoredFile *stored = (StoredFile *)file;
  if (flags & MAP_SHARED) return mapShared(address, size, protection, flags, stored, offset);
  if (stored && protection & PROT_EXEC) return mapCode(address, size, protection, flags, stored, offset);
  return mapMemory(address, size, protection, flags, stored ? stored->hostFd : -1, offset);
}

SYSCALL(munmap, uintptr_t address, size_t size) {
  if (size > OWN_START) return -EINVAL;
  requireForPrograms(address, size);
  TRY(HOST(munmap, address, size));
  forgetShared(here, address, size);
  return 0;
}

SYSCALL(mremap, uintptr_t address, size_t size, size_t newSize, int flags, uintptr_t target) {
  if (flags & MREMAP_FIXED) requireForPrograms(target, newSize);
  else if (flags & ~MREMAP_MAYMOVE) return -EINVAL;
  else if (flags & MREMAP_MAYMOVE && newSize > size) {
    target = mapMemory(0, newSize, PROT_NONE, ANONYMOUS, -1, 0);
    if (FAILED(target)) return target;
    flags |= MREMAP_FIXED;
  }
  long start = HOST(mremap, address, size, newSize, flags, target);
  if (FAILED(start)) return start;
  EACH(range, here->shared) {
    if (range->start == address) range->start = start, range->end = start + PAGE_UP(newSize);
  }
  return start;
}

SYSCALL(brk, uintptr_t wanted) {
  uintptr_t top = PAGE_UP(here->programBreak), newTop = PAGE_UP(wanted);
  if (wanted < BREAK_START || wanted > MAPPINGS_START) return here->programBreak;
  if (newTop < top) HOST(munmap, newTop, top - newTop);
  if (newTop > top) {
    long result = mapMemory(top, newTop - top, PROT_READ | PROT_WRITE, ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
    if (FAILED(result)) return here->programBreak;
  }
  return here->programBreak = wanted;
}

SYSCALL(mprotect, uintptr_t address, size_t size, int protection) {
  if (!isForPrograms(address, size)) return -ENOMEM;
  TRY(HOST(mprotect, address, size, protection & ~PROT_GROWSDOWN));
  EACH(range, here->shared) {
    if (range->file == NULL || range->end <= address || range->start >= address + size) continue;
    range->protection |= protection & (PROT_READ | PROT_WRITE | PROT_EXEC);
    if (protection & PROT_WRITE) watchMappedWrites(range->file);
  }
  return 0;
}

SYSCALL(madvise, uintptr_t address, size_t size, int advice) {
  enum { WIPE_ON_FORK = 18, KEEP_ON_FORK = 19, LAST_KNOWN = 21 };
  if (!isForPrograms(address, size)) return -ENOMEM;
  switch (advice) {
  /* The contents of a lazily freed page would depend on the host's memory pressure. */
  case MADV_FREE: return HOST(madvise, address, size, MADV_DONTNEED);
  case MADV_DONTNEED:
  case MADV_REMOVE:
  case MADV_DONTFORK:
  case MADV_DOFORK:
  case WIPE_ON_FORK:
  case KEEP_ON_FORK: return HOST(madvise, address, size, advice);
  }
  return advice >= 0 && advice <= LAST_KNOWN ? 0 : -EINVAL;
}

SYSCALL(mincore, uintptr_t address, size_t size, unsigned char *resident) {
  TRY(HOST(mincore, address, size, resident));
  memset(resident, 1, PAGE_UP(size) / PAGE);
  return 0;
}
