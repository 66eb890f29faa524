/* Random numbers, from one seeded stream for all of the program's processes. */
#include "library.h"

#include <string.h>
#include <sys/mman.h>

size_t fillRandom(void *bytes, size_t length) {
  for (size_t at = 0; at < length; at += sizeof(uint64_t)) {
    uint64_t bits = nextRandom(&world->entropy);
    memcpy((char *)bytes + at, &bits, length - at < sizeof bits ? length - at : sizeof bits);
  }
  return length;
}

ssize_t getrandom(void *bytes, size_t length, unsigned flags) { return fillRandom(bytes, length); }

int getentropy(void *bytes, size_t length) {
  fillRandom(bytes, length);
  return 0;
}

/* OpenSSL. */
int RAND_bytes(unsigned char *bytes, int length) {
  fillRandom(bytes, length);
  return 1;
}

/* std::random_device::_M_getval, which would use the CPU's generator. */
unsigned _ZNSt13random_device9_M_getvalEv(void *device) { return nextRandom(&world->entropy); }

int isRandomDevice(const char *path) { return strcmp(path, "/dev/urandom") == 0 || strcmp(path, "/dev/random") == 0; }

/* The file has content, because fread bypasses the wrapper of read. */
int openRandomDevice(void) {
  char bytes[4096];
  int fd = RAW(SYS_memfd_create, "random", MFD_CLOEXEC);
  RAW(SYS_pwrite64, fd, bytes, fillRandom(bytes, sizeof bytes), 0);
  *descriptorOf(fd) = (Descriptor){.kind = RANDOM_DEVICE};
  return result(fd);
}
