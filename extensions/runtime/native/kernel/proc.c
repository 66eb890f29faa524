/* The folders of processes in /proc. The rest of /proc consists of ordinary files on the disk. */
#include "paths.h"

enum { VIRTUAL_PAGES = 65536, RESIDENT_PAGES = 4096 };

static size_t writeStat(char *into, const Process *process) {
  int count = 0, runs = 0;
  EACH_THREAD(thread, process) count++, runs |= thread->isReady;
  const char *state = process->space == NULL ? "Z" : process->isStopped ? "T" : runs ? "R" : "S";
  size_t length =
    format(into, "%d (%s) %s %d %d %d 0 -1 0 0 0 0 0 0 0 0 0 20 0 %d 0 %ld %ld %d", process->id, process->own.name,
           state, process->parent ? process->parent->id : 1, process->group, process->session, count,
           process->startedAt / (10 * MILLISECOND), VIRTUAL_PAGES * PAGE, RESIDENT_PAGES);
  for (int field = 25; field <= 52; field++) length += format(into + length, " 0");
  return length + format(into + length, "\n");
}

static size_t writeStatm(char *into, UNUSED const Process *process) {
  return format(into, "%d %d 0 0 0 0 0\n", VIRTUAL_PAGES, RESIDENT_PAGES);
}

static size_t writeStatus(char *into, const Process *process) {
  size_t length = format(into, "Name:\t%s\nTgid:\t%d\nPid:\t%d\nPPid:\t%d\nTracerPid:\t0\n", process->own.name,
                         process->id, process->id, process->parent ? process->parent->id : 1);
  for (int i = 0; i < 2; i++) {
    length += format(into + length, "%s:\t%d\t%d\t%d\t%d\n", i ? "Gid" : "Uid", USER_ID, USER_ID, USER_ID, USER_ID);
  }
  return length + format(into + length, "VmSize:\t%d kB\nVmRSS:\t%d kB\n", 4 * VIRTUAL_PAGES, 4 * RESIDENT_PAGES);
}

/* glibc looks up the main thread's stack here. */
static size_t writeMaps(char *into, UNUSED const Process *process) {
  return format(into, "%lx-%lx rw-p 00000000 00:00 0 [stack]\n", STACK_END - STACK_SIZE, STACK_END);
}

static size_t writeName(char *into, const Process *process) { return format(into, "%s\n", process->own.name); }

static size_t writeArguments(char *into, const Process *process) {
  memcpy(into, process->own.arguments, process->own.argumentsLength);
  return process->space ? process->own.argumentsLength : 0;
}

static size_t writeUptime(char *into, UNUSED const Process *process) {
  int hundredths = now % SECOND / (10 * MILLISECOND);
  return format(into, "%ld.%d%d 0.00\n", now / SECOND, hundredths / 10, hundredths % 10);
}

static const struct {
  const char *name;
  mode_t mode;
  size_t (*write)(char *into, const Process *process);
} entries[] = {
  {"", S_IFDIR, NULL}, {"/fd", S_IFDIR, NULL}, {"/cwd", S_IFLNK, NULL}, {"/exe", S_IFLNK, NULL},
  {"/stat", S_IFREG, writeStat}, {"/statm", S_IFREG, writeStatm}, {"/status", S_IFREG, writeStatus},
  {"/maps", S_IFREG, writeMaps}, {"/comm", S_IFREG, writeName}, {"/cmdline", S_IFREG, writeArguments},
  /* This one is in /proc itself. */
  {"uptime", S_IFREG, writeUptime},
};

/* A path in a process's folder. */
typedef struct {
  Process *process;
  const char *name;
  /* The index in `entries`, or -1. */
  int entry;
  /* The file that it links to, if it is in the folder fd. */
  File *file;
} Parsed;

static Parsed parse(const char *path) {
  Parsed parsed = {.entry = -1};
  const char *rest = afterPrefix(path, "/proc/");
  if (rest == NULL) return parsed;
  if (afterPrefix(rest, "self")) parsed.process = self, rest += strlen("self");
  else if (strcmp(rest, "uptime") == 0) parsed.process = self;
  else if (*rest >= '1' && *rest <= '9') parsed.process = processWithId(takeNumber(&rest));
  if (parsed.process == NULL) return parsed;
  parsed.name = rest;
  for (size_t i = 0; i < COUNT(entries); i++) {
    if (strcmp(rest, entries[i].name) == 0) parsed.entry = i;
  }
  if ((rest = afterPrefix(rest, "/fd/")) == NULL) return parsed;
  uint64_t fd = takeNumber(&rest);
  if (*rest == 0 && fd < MAX_DESCRIPTORS) parsed.file = parsed.process->own.descriptors[fd].file;
  return parsed;
}

int lookUpInProc(Place *place) {
  Parsed parsed = parse(place->path);
  if (parsed.entry < 0 && parsed.file == NULL) return parsed.process != NULL;
  mode_t mode = parsed.file ? S_IFLNK : entries[parsed.entry].mode;
  place->origin = VIRTUAL;
  place->status = (struct stat){.st_mode = mode | (S_ISREG(mode) ? 0444 : 0555)};
  return 1;
}

long readProcLink(const char *path, char target[PATH_MAX]) {
  Parsed parsed = parse(path);
  const File *file = parsed.file;
  if (file == NULL) {
    return format(target, "%s",
                  strcmp(parsed.name, "/cwd") == 0 ? parsed.process->own.folder : parsed.process->own.executable);
  }
  if (file->type == &storedType) return format(target, "%s", ((const StoredFile *)file)->path);
  const char *kind = file->type->mode == S_IFSOCK ? "socket" : file->type->mode == S_IFIFO ? "pipe" : "anon_inode";
  return format(target, "%s:[%ld]", kind, (long)file->inodeNumber);
}

void listProc(Queue *list, const char *path) {
  Parsed parsed = parse(path);
  char name[16];
  addEntry(list, ".", S_IFDIR);
  addEntry(list, "..", S_IFDIR);
  if (parsed.process == NULL) {
    EACH(process, processes) format(name, "%d", process->id), addEntry(list, name, S_IFDIR);
    return;
  }
  for (size_t i = 1; *parsed.name == 0 && *entries[i].name == '/'; i++) addEntry(list, entries[i].name + 1, entries[i].mode);
  for (int fd = 0; *parsed.name && fd < MAX_DESCRIPTORS; fd++) {
    if (parsed.process->own.descriptors[fd].file && format(name, "%d", fd)) addEntry(list, name, S_IFLNK);
  }
}

File *openInProc(const char *path) {
  Parsed parsed = parse(path);
  if (parsed.file) return retain(parsed.file);
  char text[PATH_MAX];
  size_t length = entries[parsed.entry].write ? entries[parsed.entry].write(text, parsed.process) : 0;
  StoredFile *stored = memoryFile(path, text, length);
  stored->inode->mode = entries[parsed.entry].mode | 0444;
  stored->file.flags = O_RDONLY;
  return &stored->file;
}
