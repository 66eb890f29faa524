/*
 * restore IMAGE AGENT-OPTIONS JAVA-WORD...
 *
 * Becomes the JVM that an image was saved from. It maps the image privately at the original
 * addresses, so the file is never modified, and then jumps into the agent (../agent/image-resume.c).
 *
 * This program has no C library and is linked at a low address, which leaves all higher addresses
 * free for the JVM. It runs on x86-64 only.
 */
#include <asm/prctl.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>

#include "../agent/image.h"

enum { MAX_WORDS = 256, EXIT_FAILED = 70 };

static char text[1 << 16], *words[MAX_WORDS];
char stack[1 << 17] __attribute__((aligned(16)));

static long call6(long number, long a, long b, long c, long d, long e, long f) {
  register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
  __asm__ volatile("syscall" : "+a"(number) : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9) : "rcx", "r11", "memory");
  return number;
}

static long call(long number, long a, long b, long c) { return call6(number, a, b, c, 0, 0, 0); }

static void print(const char *message) {
  for (; *message; message++) call(SYS_write, 2, (long)message, 1);
}

static void require(int condition, const char *subject, const char *problem) {
  if (condition) return;
  print("kafka-trial: " RESTORE_FAILED), print(subject), print(problem), print("\n");
  call(SYS_exit_group, EXIT_FAILED, 0, 0);
}

/* The arguments are on the initial stack, which is about to be unmapped. */
static void copyArguments(int count, char **arguments) {
  require(count >= 4 && count <= MAX_WORDS, "", "wrong number of arguments");
  char *to = text;
  for (int i = 0; i < count; i++) {
    const char *from = arguments[i];
    words[i] = to;
    do require(to < text + sizeof text, "", "the arguments are too long");
    while ((*to++ = *from++));
  }
}

/* Maps the header just below the JVM's addresses, and checks that the image is complete. */
static const ImageHeader *mapHeader(long image) {
  struct stat file = {0};
  require(image >= 0 && call(SYS_fstat, image, (long)&file, 0) == 0, words[1], " is missing");
  require(file.st_size >= (long)sizeof(ImageHeader), words[1], " is truncated");
  long address = (LOWEST_ADDRESS - sizeof(ImageHeader)) / PAGE * PAGE;
  long mapped = call6(SYS_mmap, address, sizeof(ImageHeader), PROT_READ, MAP_FIXED | MAP_PRIVATE, image, 0);
  require(mapped == address, words[1], " cannot be mapped");
  const ImageHeader *header = (const ImageHeader *)address;
  require(header->magic == IMAGE_MAGIC, words[1], " is not an image");
  require(header->size == (uint64_t)file.st_size, words[1], " is truncated");
  return header;
}

static void checkDependency(const Dependency *old, const char *path) {
  struct stat file = {0};
  require(call(SYS_stat, (long)path, (long)&file, 0) == 0, path, " is missing");
  int isSame = file.st_size == old->size && file.st_mtim.tv_sec == old->seconds && file.st_mtim.tv_nsec == old->nanos;
  require(isSame, path, " has changed");
}

static void mapRegion(const ImageHeader *header, const Region *region, long image) {
  long fd = region->kind == IN_IMAGE ? image : -1;
  if (region->kind == IN_FILE) {
    const char *path = header->paths + header->files[region->file].path;
    fd = call(SYS_open, (long)path, O_RDONLY, 0);
    require(fd >= 0, path, " cannot be opened");
  }
  long flags = MAP_FIXED | MAP_PRIVATE | MAP_NORESERVE | (fd < 0 ? MAP_ANONYMOUS : 0);
  long address = call6(SYS_mmap, region->address, region->length, region->protection, flags, fd, region->offset);
  require(address == (long)region->address, "", "the kernel refused a memory mapping");
  /* Where the file system supports it, this also reads the image into huge pages, which saves faults. */
  if (region->kind == HEAP_ZEROS || region->kind == IN_IMAGE) call(SYS_madvise, address, region->length, MADV_HUGEPAGE);
  if (region->kind == IN_FILE) call(SYS_close, fd, 0, 0);
}

/* `initialStack` holds the argument count, followed by the arguments. */
void restore(long *initialStack) {
  int count = (int)initialStack[0];
  copyArguments(count, (char **)(initialStack + 1));
  long image = call(SYS_open, (long)words[1], O_RDONLY, 0);
  const ImageHeader *header = mapHeader(image);
  for (int i = 0; i < header->fileCount; i++) checkDependency(&header->files[i], header->paths + header->files[i].path);
  /* Removes the initial stack and the vDSO. This fails if the kernel seals its system mappings. */
  long unmapped = call(SYS_munmap, LOWEST_ADDRESS, HIGHEST_ADDRESS - LOWEST_ADDRESS, 0);
  require(unmapped == 0, "", "this kernel does not let a process unmap its vDSO");
  for (int i = 0; i < header->regionCount; i++) mapRegion(header, &header->regions[i], image);
  call(SYS_close, image, 0, 0);
  call(SYS_arch_prctl, ARCH_SET_FS, header->tls, 0);
  header->resume(count - 2, words + 2);
}

__asm__(".text\n"
        ".globl _start\n"
        "_start: mov %rsp, %rdi; lea stack+131072(%rip), %rsp; call restore\n");
