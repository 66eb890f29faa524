/*
 * Saves this process as an image.
 *
 * A signal stops every thread in a handler, where the kernel has pushed its registers onto its
 * stack. One thread then writes out all memory. While threads are stopped, nothing here may call
 * malloc or use a stream, because a stopped thread may hold their locks.
 */
#include "machine.h"

#if HAS_IMAGES
#include <dirent.h>
#include <dlfcn.h>
#include <errno.h>
#include <fcntl.h>
#include <limits.h>
#include <malloc.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "image-state.h"

#define STOP_SIGNAL (SIGRTMAX - 3)
enum { FIRST_OWN_FD = 5, LAST_FD = 4095, HUGE_PAGE = 1 << 21 };
/* A shorter run of empty pages is stored, because it is not worth a mapping of its own. */
enum { MIN_GAP = 32 * PAGE };

SavedProcess saved;
static int image;
static int writer;       /* the ID of the thread that writes the image */
static int stoppedCount;
static char workingDirectory[PATH_MAX];
static int isRestored;   /* this process was itself restored from an image */

static int threadId(void) { return (int)syscall(SYS_gettid); }

/* ---- files ---- */

/* True for the warm-up's own files, which no restored process needs. */
static int isScratch(const char *path) { return !strncmp(path, workingDirectory, strlen(workingDirectory)); }

/* An image copies what it needs from its parent, so that the cache can evict either one. */
static int isParentImage(const char *path) { return isRestored && !strcmp(strrchr(path, '/'), "/image"); }

/* Returns the file's index in the header. */
static int dependOn(const char *path) {
  ImageHeader *header = &saved.header;
  for (int i = 0; i < header->fileCount; i++)
    if (!strcmp(header->paths + header->files[i].path, path)) return i;
  struct stat file;
  size_t length = strlen(path) + 1;
  if (stat(path, &file) != 0) die("a library or jar was replaced during the warm-up");
  if (header->fileCount == MAX_FILES || header->pathsLength + length > PATHS_SIZE) die("too many files for an image");
  header->files[header->fileCount] =
      (Dependency){file.st_size, file.st_mtim.tv_sec, file.st_mtim.tv_nsec, header->pathsLength};
  memcpy(header->paths + header->pathsLength, path, length);
  header->pathsLength += (int32_t)length;
  return header->fileCount++;
}

static void saveOpenFiles(void) {
  for (int fd = FIRST_OWN_FD; fd <= LAST_FD; fd++) {
    char link[40], path[PATH_MAX] = "";
    struct stat file;
    if (fstat(fd, &file) != 0) continue;
    if (saved.openCount == MAX_FILES) die("too many open files for an image");
    snprintf(link, sizeof link, "/proc/self/fd/%d", fd);
    int isInput = S_ISREG(file.st_mode) && (fcntl(fd, F_GETFL) & O_ACCMODE) == O_RDONLY &&
                  readlink(link, path, sizeof path - 1) > 0 && !isScratch(path);
    saved.openFiles[saved.openCount++] = (OpenFile){fd, isInput ? dependOn(path) : NO_FILE, lseek(fd, 0, SEEK_CUR)};
  }
}

/* ---- memory ---- */

static void addRegion(uint64_t from, uint64_t to, RegionKind kind, int protection, uint64_t offset, int file) {
  ImageHeader *header = &saved.header;
  if (from == to) return;
  if (header->regionCount == MAX_REGIONS || from < LOWEST_ADDRESS) die("this JVM's memory does not fit in an image");
  header->regions[header->regionCount++] = (Region){from, to - from, offset, kind, (int16_t)protection, file};
}

static void writeAt(uint64_t offset, const void *bytes, uint64_t length) {
  for (uint64_t done = 0; done < length;) {
    ssize_t n = pwrite(image, (const char *)bytes + done, length - done, (off_t)(offset + done));
    if (n <= 0) die(errno == ENOSPC ? "no disk space for the image" : "cannot write the image");
    done += (uint64_t)n;
  }
}

/* Stores `bytes` as the contents of an address range. */
static void store(uint64_t from, uint64_t to, const void *bytes, int protection) {
  uint64_t *size = &saved.header.size;
  if (from == to) return;
  /* The kernel can use huge pages only if the offset and the address are aligned alike. */
  if (to - from >= HUGE_PAGE) *size += (from - *size) % HUGE_PAGE;
  addRegion(from, to, IN_IMAGE, protection, *size, NO_FILE);
  writeAt(*size, bytes, to - from);
  *size += to - from;
}

static int isEmptyPage(uint64_t address) {
  static const char zeros[PAGE];
  return memcmp((void *)address, zeros, PAGE) == 0;
}

/* Stores a range without its long runs of empty pages. */
static void storeSparse(uint64_t from, uint64_t to, int protection) {
  while (from < to) {
    uint64_t start = from;
    while (start < to && isEmptyPage(start)) start += PAGE;
    /* A small Java heap is the only memory below 4 GB. */
    int isHeap = start - from >= HUGE_PAGE && from < 1UL << 32;
    addRegion(from, start, isHeap ? HEAP_ZEROS : ZEROS, protection, 0, NO_FILE);
    uint64_t end = start;
    for (uint64_t at = start; at < to && at < end + MIN_GAP; at += PAGE)
      if (!isEmptyPage(at)) end = at + PAGE;
    store(start, end, (void *)start, protection);
    from = end;
  }
}

/*
 * glibc caches the addresses of the vDSO's functions, but a new process has its vDSO elsewhere. The
 * image has a copy at the old address, in which each function makes the real system call.
 */
#define VDSO_FUNCTION(name) {"__vdso_" #name, SYS_##name, NULL}
static struct { const char *name; int call; char *address; } vdsoFunctions[] = {
  VDSO_FUNCTION(clock_gettime), VDSO_FUNCTION(clock_getres), VDSO_FUNCTION(gettimeofday),
  VDSO_FUNCTION(time), VDSO_FUNCTION(getcpu), VDSO_FUNCTION(getrandom),
};
enum { VDSO_FUNCTIONS = sizeof vdsoFunctions / sizeof *vdsoFunctions };

static void findVdsoFunctions(void) {
  void *vdso = dlopen("linux-vdso.so.1", RTLD_NOW | RTLD_NOLOAD);
  for (int i = 0; vdso && i < VDSO_FUNCTIONS; i++) vdsoFunctions[i].address = dlsym(vdso, vdsoFunctions[i].name);
}

static void storeVdso(uint64_t from, uint64_t to) {
  static char copy[8 * PAGE];
  if (to - from > sizeof copy) die("this kernel's vDSO is too large for an image");
  memcpy(copy, (void *)from, to - from);
  for (int i = 0; i < VDSO_FUNCTIONS; i++) {
    int call = vdsoFunctions[i].call;
    uint8_t code[] = {0xb8, call & 255, call >> 8, 0, 0, 0x0f, 0x05, 0xc3}; /* mov eax, call; syscall; ret */
    if (vdsoFunctions[i].address) memcpy(copy + (vdsoFunctions[i].address - (char *)from), code, sizeof code);
  }
  store(from, to, copy, PROT_READ | PROT_EXEC);
}

/* `line` has the format of /proc/self/maps. `isModified` is true if the process has written there. */
static void storeMapping(char *line, int isModified) {
  uint64_t from = strtoull(line, &line, 16), to = strtoull(line + 1, &line, 16);
  int protection = (line[1] == 'r') * PROT_READ | (line[2] == 'w') * PROT_WRITE | (line[3] == 'x') * PROT_EXEC;
  uint64_t offset = strtoull(line + 5, &line, 16);
  const char *name = line + strcspn(line, "/[");
  if (from >= HIGHEST_ADDRESS || !strncmp(name, "[vvar", 5)) return;
  if (isRestored && from < LOWEST_ADDRESS) return; /* the restore program */
  if (!strcmp(name, "[vdso]")) storeVdso(from, to);
  else if (protection == PROT_NONE || isScratch(name)) addRegion(from, to, ZEROS, protection, 0, NO_FILE);
  else if (name[0] == '/' && !isModified && !isParentImage(name)) addRegion(from, to, IN_FILE, protection, offset, dependOn(name));
  else storeSparse(from, to, protection);
}

static void storeMemory(void) {
  static char maps[1 << 22];
  int fd = open("/proc/self/smaps", O_RDONLY);
  if (fd < 0) die("cannot read /proc/self/smaps");
  size_t length = 0;
  for (ssize_t n; (n = read(fd, maps + length, sizeof maps - 1 - length)) > 0;) length += (size_t)n;
  if (length == sizeof maps - 1) die("too many mappings for an image");
  close(fd);
  /* Each mapping's line is followed by capitalized fields. Modified pages may have been swapped out. */
  char *mapping = NULL, *rest = NULL;
  long modified = 0;
  for (char *line = strtok_r(maps, "\n", &rest); line; line = strtok_r(NULL, "\n", &rest)) {
    if (line[0] < 'A' || line[0] > 'Z') mapping = line, modified = 0;
    else if (!strncmp(line, "Anonymous:", 10) || !strncmp(line, "Swap:", 5)) modified += atol(strchr(line, ':') + 1);
    else if (!strncmp(line, "VmFlags:", 8)) storeMapping(mapping, modified > 0);
  }
}

/*
 * glibc caches the program break. The first JVM's is far above that of any restored process, so the kernel
 * refuses to move it there. A restored process's own value could be below that of the next one, and glibc
 * would then take unmapped memory for its heap.
 */
static void keepFirstProgramBreak(void) {
  extern void *__curbrk;
  static void *first;
  if (isRestored) __curbrk = first;
  else first = __curbrk;
}

static _Noreturn void writeImage(void) {
  ImageHeader *header = &saved.header;
  keepFirstProgramBreak();
  for (int i = 1; i <= SIGNALS; i++) syscall(SYS_rt_sigaction, i, NULL, &saved.actions[i], sizeof(uint64_t));
  for (int i = 0; i < saved.threadCount; i++)
    if (saved.threads[i].isFirst) header->tls = (uint64_t)saved.threads[i].tls;
  header->magic = IMAGE_MAGIC;
  header->resume = resumeProcess;
  header->size = (sizeof *header + PAGE - 1) / PAGE * PAGE;
  image = open("image", O_WRONLY | O_CREAT | O_TRUNC, 0600);
  storeMemory();
  writeAt(0, header, sizeof *header);
  if (fsync(image) != 0) die("cannot write the image");
  end(0);
}

/* ---- threads ---- */

static void onStop(int signal) {
  int error = errno;
  StoppedThread *thread = &saved.threads[__atomic_fetch_add(&saved.threadCount, 1, __ATOMIC_SEQ_CST)];
  thread->tls = (char *)pthread_self();
  thread->isFirst = threadId() == getpid();
  prctl(PR_GET_NAME, thread->name);
  if (_setjmp(thread->inHandler) == 0) {
    __atomic_fetch_add(&stoppedCount, 1, __ATOMIC_SEQ_CST);
    if (threadId() == writer) writeImage();
    for (;;) syscall(SYS_pause);
  }
  errno = error;
}

static int isAsleep(int id) {
  char path[64], stat[512] = "";
  snprintf(path, sizeof path, "/proc/self/task/%d/stat", id);
  int fd = open(path, O_RDONLY);
  int sleeps = read(fd, stat, sizeof stat - 1) > 0 && strrchr(stat, ')')[2] == 'S';
  close(fd);
  return sleeps;
}

/* Lists the other threads, and returns their number. */
static int otherThreads(int ids[MAX_THREADS]) {
  DIR *tasks = opendir("/proc/self/task");
  if (tasks == NULL) die("cannot read /proc/self/task");
  int count = 0;
  for (struct dirent *task; (task = readdir(tasks));) {
    int id = atoi(task->d_name);
    if (id == 0 || id == threadId()) continue;
    if (count == MAX_THREADS - 1) die("too many threads for an image");
    ids[count++] = id;
  }
  closedir(tasks);
  return count;
}

void awaitQuiet(void) {
  enum { QUIET_POLLS = 10, POLL_MICROS = 10000 };
  countTurn(1); /* so that the watchdog does not take this for a hang */
  for (int quiet = 0; quiet < QUIET_POLLS; usleep(POLL_MICROS)) {
    int ids[MAX_THREADS], count = otherThreads(ids);
    while (count > 0 && isAsleep(ids[count - 1])) count--;
    quiet = count == 0 ? quiet + 1 : 0;
  }
  countTurn(0);
}

/* glibc does not export the offset, so search a new thread's descriptor for its ID. */
static void *findTidOffset(void *unused) {
  while (*(int *)((char *)pthread_self() + saved.tidOffset) != threadId()) saved.tidOffset += sizeof(int);
  return NULL;
}

void saveImage(void) {
  isRestored = saved.header.magic == IMAGE_MAGIC;
  memset(&saved, 0, sizeof saved);
  stoppedCount = 0;
  pthread_t finder;
  if (pthread_create(&finder, NULL, findTidOffset, NULL) != 0) die("cannot start a thread");
  pthread_join(finder, NULL);
  findVdsoFunctions();
  if (getcwd(workingDirectory, sizeof workingDirectory) == NULL) die("no working directory");
  /* A restored process has another program break. malloc copes if it cannot grow there, but not if it cannot shrink. */
  if (!isRestored) malloc_trim(0);
  mallopt(M_TRIM_THRESHOLD, -1);
  struct sigaction action = {.sa_handler = onStop, .sa_flags = SA_RESTART};
  sigfillset(&action.sa_mask);
  sigaction(STOP_SIGNAL, &action, NULL);

  awaitQuiet();
  saveOpenFiles();
  int ids[MAX_THREADS], count = otherThreads(ids);
  writer = threadId();
  for (int i = 0; i < count; i++) syscall(SYS_tgkill, getpid(), ids[i], STOP_SIGNAL);
  while (__atomic_load_n(&stoppedCount, __ATOMIC_SEQ_CST) < count) usleep(1000);
  syscall(SYS_tgkill, getpid(), writer, STOP_SIGNAL);
}
#endif
