/*
 * Replaces a process's program. The kernel loads it itself: at fixed addresses, with seeded random bytes,
 * and without a vDSO, so that reading a clock is a system call.
 *
 * The call checks everything that can fail, and copies its arguments. The program is loaded when the thread
 * next runs, because after vfork that happens in a new space.
 */
#include "paths.h"

#include <elf.h>

enum { MAX_SEGMENTS = 64, MAX_SCRIPTS = 4, FIRST_LINE = 256, MAX_TEXT = STACK_SIZE / 4 };

typedef struct {
  /* A descriptor of the host, or 0 if it is not open. */
  int fd;
  Elf64_Ehdr header;
  Elf64_Phdr segments[MAX_SEGMENTS];
} Image;
#define EACH_SEGMENT(segment, image) \
  for (const Elf64_Phdr *segment = (image)->segments; segment < (image)->segments + (image)->header.e_phnum; segment++)

typedef struct Launch {
  Image program, interpreter;
  char executable[PATH_MAX], name[PATH_MAX];
  /* Each holds strings, with their terminators. */
  Queue arguments, variables;
} Launch;

static void pushText(Queue *queue, const char *text) { push(queue, text, strlen(text) + 1); }

static void freeLaunch(Launch *launch) {
  if (launch->program.fd) HOST(close, launch->program.fd);
  if (launch->interpreter.fd) HOST(close, launch->interpreter.fd);
  release(launch->arguments.bytes);
  release(launch->variables.bytes);
  release(launch);
}

static long openImage(Image *image, const char *path, Place *place) {
  TRY(locateExisting(place, AT_FDCWD, path, 0));
  if (!S_ISREG(place->status.st_mode) || !(place->status.st_mode & 0111)) return -EACCES;
  long fd = openOnHost(place, O_RDONLY);
  TRY(fd);
  if (image->fd) HOST(close, image->fd);
  image->fd = fd;
  return 0;
}

static long readHeaders(Image *image) {
  Elf64_Ehdr *header = &image->header;
  HOST(pread64, image->fd, header, sizeof *header, 0);
  if (memcmp(header->e_ident, ELFMAG, SELFMAG) != 0 || header->e_phnum > MAX_SEGMENTS) return -ENOEXEC;
  if (header->e_machine != architecture.elfMachine || header->e_ident[EI_CLASS] != ELFCLASS64) return -ENOEXEC;
  long size = header->e_phnum * sizeof(Elf64_Phdr);
  return HOST(pread64, image->fd, image->segments, size, header->e_phoff) == size ? 0 : -ENOEXEC;
}

static int isBlank(char character) { return character == ' ' || character == '\t'; }

/* Applies a script's first line, `#!interpreter argument`. `path` changes from the script to the interpreter. */
static long applyScriptLine(Queue *arguments, char *line, char *path) {
  char *last = line;
  while (*last && *last != '\n') last++;
  while (last > line && isBlank(last[-1])) last--;
  *last = 0;
  while (isBlank(*line)) line++;
  if (*line == 0) return -ENOEXEC;
  char *argument = line;
  while (*argument && !isBlank(*argument)) argument++;
  while (isBlank(*argument)) *argument++ = 0;
  Queue changed = {0};
  pushText(&changed, line);
  if (*argument) pushText(&changed, argument);
  pushText(&changed, path);
  arguments->from += strlen(front(arguments)) + 1;
  push(&changed, front(arguments), queued(arguments));
  release(arguments->bytes);
  *arguments = changed;
  format(path, "%s", line);
  return 0;
}

static long findProgram(Launch *launch) {
  Place place;
  char path[PATH_MAX] = "";
  format(path, "%s", launch->name);
  for (int scripts = 0;; scripts++) {
    char line[FIRST_LINE + 1] = "";
    TRY(openImage(&launch->program, path, &place));
    HOST(pread64, launch->program.fd, line, FIRST_LINE, 0);
    if (!afterPrefix(line, "#!")) break;
    if (scripts == MAX_SCRIPTS) return -ELOOP;
    TRY(applyScriptLine(&launch->arguments, line + 2, path));
  }
  format(launch->executable, "%s", place.path);
  TRY(readHeaders(&launch->program));
  EACH_SEGMENT(segment, &launch->program) {
    if (segment->p_type != PT_INTERP) continue;
    HOST(pread64, launch->program.fd, path, MIN(segment->p_filesz, sizeof path - 1), segment->p_offset);
    TRY(openImage(&launch->interpreter, path, &place));
    TRY(readHeaders(&launch->interpreter));
  }
  return 0;
}

static void resetProcess(const Launch *launch) {
  endOtherThreads();
  releaseVforkCaller();
  closeDescriptors(O_CLOEXEC);
  deleteSignalTimers(self);
  for (Action *action = self->own.actions; action <= self->own.actions + SIGNALS; action++) {
    *action = (Action){.handler = action->handler == (uintptr_t)SIG_IGN ? action->handler : 0};
  }
  const char *slash = strrchr(launch->name, '/'), *name = slash ? slash + 1 : launch->name;
  memcpy(memset(self->own.name, 0, sizeof self->own.name), name, MIN(strlen(name), sizeof self->own.name - 1));
  format(self->own.executable, "%s", launch->executable);
  current->id = self->id;
  current->idToClear = NULL;
  current->signalStack = (stack_t){.ss_flags = SS_DISABLE};
}

SYSCALL(execve, const char *path, char **arguments, char **variables) {
  if (strlen(path) >= PATH_MAX) return -ENAMETOOLONG;
  Launch *launch = allocate(sizeof *launch);
  format(launch->name, "%s", path);
  for (; arguments && *arguments; arguments++) pushText(&launch->arguments, *arguments);
  for (; variables && *variables; variables++) pushText(&launch->variables, *variables);
  if (queued(&launch->arguments) == 0) pushText(&launch->arguments, "");
  long result = queued(&launch->arguments) + queued(&launch->variables) > MAX_TEXT ? -E2BIG : findProgram(launch);
  if (result < 0) return freeLaunch(launch), result;
  resetProcess(launch);
  current->launch = launch;
  if (here->users == 1) return REGISTERS_SET;
  Space *space = forkSpace();
  if (space == here) joinScheduler();
  leaveSpace(here);
  self->space = space;
  finishCall(current, REGISTERS_SET);
  switchSpace(space);
  runThreads();
}

static void mapSegment(int fd, const Elf64_Phdr *segment, uintptr_t bias) {
  int protection = (segment->p_flags & PF_R ? PROT_READ : 0) | (segment->p_flags & PF_W ? PROT_WRITE : 0) |
                   (segment->p_flags & PF_X ? PROT_EXEC : 0);
  uintptr_t start = bias + segment->p_vaddr, page = start & -PAGE, dataEnd = start + segment->p_filesz;
  mapMemory(page, start + segment->p_memsz - page, protection, MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS, -1, 0);
  if (segment->p_filesz == 0) return;
  long result = mapMemory(page, dataEnd - page, protection, MAP_PRIVATE | MAP_FIXED, fd, segment->p_offset & -PAGE);
  if (FAILED(result)) unsupported("cannot be mapped into memory; its file system may be mounted with noexec");
  if (segment->p_memsz > segment->p_filesz && protection & PROT_WRITE) {
    memset((void *)dataEnd, 0, PAGE_UP(dataEnd) - dataEnd);
  }
}

/* Returns what must be added to the image's addresses. If `wanted` is 0, any place will do. */
static uintptr_t loadImage(const Image *image, uintptr_t wanted) {
  uintptr_t low = UINTPTR_MAX, high = 0;
  EACH_SEGMENT(segment, image) {
    if (segment->p_type != PT_LOAD) continue;
    low = MIN(low, segment->p_vaddr & -PAGE);
    high = MAX(high, segment->p_vaddr + segment->p_memsz);
  }
  if (image->header.e_type == ET_EXEC) wanted = low;
  int flags = MAP_PRIVATE | MAP_ANONYMOUS | (wanted ? MAP_FIXED_NOREPLACE : 0);
  uintptr_t start = mapMemory(wanted, high - low, PROT_NONE, flags, -1, 0);
  if (FAILED(start)) unsupported("must be loaded at an address that is not available");
  EACH_SEGMENT(segment, image) {
    if (segment->p_type == PT_LOAD) mapSegment(image->fd, segment, start - low);
  }
  return start - low;
}

static uintptr_t addressOfHeaders(const Image *image) {
  EACH_SEGMENT(segment, image) {
    uintptr_t offset = image->header.e_phoff - segment->p_offset;
    if (segment->p_type == PT_LOAD && offset < segment->p_filesz) return segment->p_vaddr + offset;
  }
  return 0;
}

static uintptr_t pushOnStack(uintptr_t *stack, const void *bytes, size_t length) {
  return (uintptr_t)memcpy((void *)(*stack -= length), bytes, length);
}

/* Adds the address of each string between `from` and `to`, and then a null pointer. */
static void listStrings(Queue *words, uintptr_t from, uintptr_t to) {
  for (; from < to; from += strlen((char *)from) + 1) push(words, &from, sizeof from);
  push(words, &(uintptr_t){0}, sizeof from);
}

/* Returns the initial stack pointer. */
static uintptr_t buildStack(const Launch *launch, uintptr_t bias, uintptr_t interpreterBias) {
  const Elf64_Ehdr *header = &launch->program.header;
  int flags = MAP_PRIVATE | MAP_ANONYMOUS | MAP_FIXED | MAP_NORESERVE;
  mapMemory(STACK_END - LARGEST_STACK, LARGEST_STACK, PROT_NONE, flags, -1, 0);
  applyStackLimit();
  uintptr_t stack = STACK_END - sizeof stack;
  uintptr_t name = pushOnStack(&stack, launch->name, strlen(launch->name) + 1);
  uintptr_t variables = pushOnStack(&stack, front(&launch->variables), queued(&launch->variables));
  uintptr_t arguments = pushOnStack(&stack, front(&launch->arguments), queued(&launch->arguments));
  uintptr_t platform = pushOnStack(&stack, architecture.name, strlen(architecture.name) + 1);
  fillRandom((void *)(stack -= 16), 16);
  uintptr_t facts[][2] = {
    {AT_PHDR, bias + addressOfHeaders(&launch->program)}, {AT_PHENT, sizeof(Elf64_Phdr)}, {AT_PHNUM, header->e_phnum},
    {AT_ENTRY, bias + header->e_entry}, {AT_BASE, interpreterBias}, {AT_PAGESZ, PAGE}, {AT_CLKTCK, 100},
    {AT_UID, USER_ID}, {AT_EUID, USER_ID}, {AT_GID, USER_ID}, {AT_EGID, USER_ID}, {AT_SECURE, 0},
    {AT_RANDOM, stack}, {AT_PLATFORM, platform}, {AT_EXECFN, name}, {AT_NULL, 0},
  };
  Queue words = {0};
  listStrings(&words, arguments, variables);
  uintptr_t argumentCount = queued(&words) / sizeof stack - 1;
  listStrings(&words, variables, name);
  if (architecture.features) push(&words, (uintptr_t[]){AT_HWCAP, architecture.features}, sizeof *facts);
  push(&words, facts, sizeof facts);
  size_t size = sizeof argumentCount + queued(&words);
  stack = ((stack - size) & -16ul) + size;
  pushOnStack(&stack, front(&words), queued(&words));
  release(words.bytes);
  self->own.argumentsLength = MIN(variables - arguments, sizeof self->own.arguments);
  memcpy(self->own.arguments, (void *)arguments, self->own.argumentsLength);
  return pushOnStack(&stack, &argumentCount, sizeof argumentCount);
}

void finishExec(void) {
  Launch *launch = current->launch;
  clearMemory();
  uintptr_t bias = loadImage(&launch->program, PROGRAM_START), entry = bias + launch->program.header.e_entry;
  uintptr_t interpreterBias = launch->interpreter.fd ? loadImage(&launch->interpreter, 0) : 0;
  if (launch->interpreter.fd) entry = interpreterBias + launch->interpreter.header.e_entry;
  cpuReset(&current->cpu, entry, buildStack(launch, bias, interpreterBias));
  current->launch = NULL;
  freeLaunch(launch);
}
