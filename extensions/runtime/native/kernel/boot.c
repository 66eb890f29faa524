/*
 * Usage: kernel SEED HOSTNAME ADDRESS WORKING_FOLDER HIDDEN_FOLDER trace|quiet MOUNT_COUNT [SHOWN REAL]...
 *               EXECUTABLE ARGUMENT...
 *
 * The host's working directory is the root of the machine's disk. The first process inherits the
 * environment, and the machine runs until that process exits, as a container does.
 */
#include "paths.h"

enum { SEED = 1, HOSTNAME, ADDRESS, WORKING_FOLDER, HIDDEN_FOLDER, TRACING, MOUNT_COUNT, MOUNTS };

Settings settings;

#define REFUSE(message) (HOST(write, 2, message "\n", sizeof message), HOST(exit_group, 1))

/* Some arm64 systems have larger pages. There, the address of the kernel's second page is not aligned. */
static void checkPageSize(void) {
  unsigned char isResident;
  if (HOST(mincore, firstInstruction + PAGE, 1, &isResident) == -EINVAL) REFUSE("the host's pages are larger than 4 KB");
}

static void mapOwn(uintptr_t address, size_t size, int sharing) {
  int flags = sharing | MAP_ANONYMOUS | MAP_NORESERVE | MAP_FIXED;
  if (!FAILED(HOST(mmap, address, size, PROT_READ | PROT_WRITE, flags, -1))) return;
  REFUSE("the host refused to reserve 4 GB of address space");
}

/* Moves the variables to shared memory, so that copies of this process see each other's changes. */
static void shareVariables(void) {
  size_t size = lastVariable - firstVariable;
  mapOwn(HEAP_START, size, MAP_SHARED);
  memcpy((void *)HEAP_START, firstVariable, size);
  HOST(mremap, HEAP_START, size, size, MREMAP_MAYMOVE | MREMAP_FIXED, firstVariable);
}

static void setHostLimits(void) {
  struct rlimit files;
  HOST(prlimit64, 0, RLIMIT_NOFILE, NULL, &files);
  files.rlim_cur = files.rlim_max;
  HOST(prlimit64, 0, RLIMIT_NOFILE, &files);
  HOST(prlimit64, 0, RLIMIT_CORE, &(struct rlimit){0});
  HOST(umask, 0);
}

static uint64_t numberOf(const char *text) { return takeNumber(&text); }

void boot(long *initialStack) {
  char **words = (char **)initialStack + 1, **variables = words + initialStack[0] + 1;
  if (initialStack[0] <= MOUNTS + 1) HOST(exit_group, 2);
  checkPageSize();
  shareVariables();
  mapOwn(OWN_START, HEAP_START - OWN_START, MAP_PRIVATE);
  mapOwn(HEAP_START, HEAP_SIZE, MAP_SHARED);
  settings = (Settings){
    .hostname = words[HOSTNAME],
    .address = __builtin_bswap32(numberOf(words[ADDRESS])),
    .hidden = words[HIDDEN_FOLDER],
    .mounts = (Mount *)(words + MOUNTS),
    .mountCount = numberOf(words[MOUNT_COUNT]),
    .tracesCalls = strcmp(words[TRACING], "trace") == 0,
  };
  seedRandom(numberOf(words[SEED]));
  indexCalls();
  setHostLimits();
  awaitTurn();
  enterSandbox();
  handleTraps();
  startSpaces();
  createFirstProcess(words[WORKING_FOLDER]);
  openStandardStreams();
  char **command = words + MOUNTS + 2 * settings.mountCount;
  long result = sys_execve(*command, command + 1, variables);
  if (result == REGISTERS_SET) runThreads();
  const char *problem = result == -ENOENT ? "its interpreter does not exist" : "it is not a program for this machine";
  UNSUPPORTED("cannot execute %s: %s", realPathOf(*command), result == -EACCES ? "permission denied" : problem);
}
