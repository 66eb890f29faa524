/*
 * The native methods of kafkatrial.IdentityHashes. With -XX:hashCode=3, HotSpot takes identity hashes
 * from a counter. It does not export that counter, so this finds it by its value.
 */
#include <fcntl.h>
#include <link.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

static volatile int *counter;
static int matches;

static int search(struct dl_phdr_info *library, size_t size, void *value) {
  if (!strstr(library->dlpi_name, "/libjvm.so")) return 0;
  for (const ElfW(Phdr) *segment = library->dlpi_phdr; segment < library->dlpi_phdr + library->dlpi_phnum; segment++) {
    if (segment->p_type != PT_LOAD || !(segment->p_flags & PF_W)) continue;
    int *words = (int *)(library->dlpi_addr + segment->p_vaddr);
    for (size_t i = 0; i < segment->p_memsz / sizeof *words; i++)
      if (words[i] == *(int *)value) counter = words + i, matches++;
  }
  return 1;
}

unsigned char Java_kafkatrial_IdentityHashes_find(void *env, void *class, int latest) {
  matches = 0;
  dl_iterate_phdr(search, &latest);
  return matches == 1;
}

int Java_kafkatrial_IdentityHashes_get(void *env, void *class) { return *counter; }

void Java_kafkatrial_IdentityHashes_set(void *env, void *class, int value) { *counter = value; }

/* The counter's page is a private mapping of the image, so the file still has the saved value. */
int Java_kafkatrial_IdentityHashes_inImage(void *env, void *class) {
  FILE *maps = fopen("/proc/self/maps", "r");
  if (maps == NULL) return -1;
  char line[4352], path[4096];
  unsigned long from, to, offset, address = (unsigned long)counter;
  int value = -1;
  while (fgets(line, sizeof line, maps)) {
    if (sscanf(line, "%lx-%lx %*s %lx %*s %*s %4095[^\n]", &from, &to, &offset, path) != 4 || address < from || address >= to) continue;
    int image = open(path, O_RDONLY);
    if (pread(image, &value, sizeof value, (off_t)(offset + address - from)) != sizeof value) value = -1;
    close(image);
  }
  fclose(maps);
  return value;
}
