/* Reading and writing, for files of any type. */
#include "paths.h"

Buffers buffersOf(const struct iovec *parts, size_t count) {
  Buffers buffers = {parts, count, 0};
  for (size_t i = 0; i < count; i++) buffers.length += parts[i].iov_len;
  return buffers;
}

static void copyBuffers(Buffers buffers, size_t skipped, char *bytes, size_t length, int fillsBuffers) {
  for (const struct iovec *part = buffers.parts; length > 0; part++) {
    size_t start = MIN(skipped, part->iov_len), size = MIN(length, part->iov_len - start);
    char *at = (char *)part->iov_base + start;
    memcpy(fillsBuffers ? at : bytes, fillsBuffers ? bytes : at, size);
    skipped -= start;
    bytes += size;
    length -= size;
  }
}

void copyToBuffers(Buffers into, size_t skipped, const void *bytes, size_t length) {
  copyBuffers(into, skipped, (char *)bytes, length, 1);
}

void copyFromBuffers(void *bytes, Buffers from, size_t skipped, size_t length) {
  copyBuffers(from, skipped, bytes, length, 0);
}

/* Returns NULL unless the descriptor is open, with another access mode than `wrongMode`. */
static File *usableFile(int fd, int wrongMode) {
  File *file = fileOf(fd);
  return file && (file->flags & O_ACCMODE) != wrongMode && !(file->flags & O_PATH) ? file : NULL;
}

SYSCALL(readv, int fd, const struct iovec *parts, unsigned count) {
  File *file = usableFile(fd, O_WRONLY);
  if (file == NULL) return -EBADF;
  return file->type->read && count <= IOV_MAX ? file->type->read(file, buffersOf(parts, count)) : -EINVAL;
}

SYSCALL(writev, int fd, const struct iovec *parts, unsigned count) {
  File *file = usableFile(fd, O_RDONLY);
  if (file == NULL) return -EBADF;
  return file->type->write && count <= IOV_MAX ? file->type->write(file, buffersOf(parts, count)) : -EINVAL;
}

SYSCALL(preadv, int fd, const struct iovec *parts, unsigned count, off_t offset) {
  File *file = usableFile(fd, O_WRONLY);
  if (file == NULL) return -EBADF;
  if (file->type != &storedType) return file->type->events ? -ESPIPE : sys_readv(fd, parts, count);
  return HOST(preadv, storedFileOf(fd)->hostFd, parts, count, offset);
}

SYSCALL(pwritev, int fd, const struct iovec *parts, unsigned count, off_t offset) {
  File *file = usableFile(fd, O_RDONLY);
  if (offset < 0 || count > IOV_MAX) return -EINVAL;
  if (file == NULL) return -EBADF;
  if (file->type != &storedType) return file->type->events ? -ESPIPE : sys_writev(fd, parts, count);
  return writeToDisk(storedFileOf(fd), buffersOf(parts, count), offset);
}

/* Without flags, libc falls back to the older calls. */
static long lackFlags(UNUSED int fd, UNUSED void *parts, UNUSED int count, UNUSED long low, UNUSED long high, int flags) {
  return flags ? lacking("the flags of preadv2 and pwritev2", -ENOSYS) : -ENOSYS;
}
REGISTER_CALL(preadv2, lackFlags); REGISTER_CALL(pwritev2, lackFlags);

#define ONE_PART(bytes, length) &(struct iovec){bytes, length}, 1
SYSCALL(read, int fd, void *bytes, size_t length) { return sys_readv(fd, ONE_PART(bytes, length)); }
SYSCALL(write, int fd, void *bytes, size_t length) { return sys_writev(fd, ONE_PART(bytes, length)); }
SYSCALL(pread64, int fd, void *bytes, size_t length, off_t at) { return sys_preadv(fd, ONE_PART(bytes, length), at); }
SYSCALL(pwrite64, int fd, void *bytes, size_t length, off_t at) { return sys_pwritev(fd, ONE_PART(bytes, length), at); }

/* Sends one chunk. Callers must expect that fewer bytes are sent than they asked for. */
SYSCALL(sendfile, int targetFd, int sourceFd, off_t *offset, size_t length) {
  static char chunk[1 << 16];
  if (usableFile(sourceFd, O_WRONLY) == NULL) return -EBADF;
  StoredFile *source = storedFileOf(sourceFd);
  if (source == NULL || (fileOf(targetFd) && fileOf(targetFd)->flags & O_APPEND)) return -EINVAL;
  off_t start = offset ? *offset : HOST(lseek, source->hostFd, 0, SEEK_CUR);
  long size = sys_pread64(sourceFd, chunk, MIN(length, sizeof chunk), start);
  TRY(size);
  TRY(size = sys_write(targetFd, chunk, size));
  if (offset) *offset += size;
  else HOST(lseek, source->hostFd, size, SEEK_CUR);
  return size;
}
