/*
 * The file system. Programs see the host's files with the machine's disk laid over them, and every change
 * goes to the disk. The disk is the host's working directory, so "./tmp/a" there is "/tmp/a" here.
 */
#pragma once
#include "files.h"

/* ---- lookup.c ---- */

typedef enum { MISSING, ON_HOST, ON_DISK, VIRTUAL } Origin;
/* The sources of a folder's entries. */
enum { HOST_LAYER = 1, DISK_LAYER = 2 };

/* The result of looking up a path. */
typedef struct {
  union {
    char diskPath[1 + PATH_MAX];
    /* The path is absolute, and has no symbolic links or dots. */
    struct { char dot, path[PATH_MAX]; };
  };
  Origin origin;
  int layers, parentLayers;
  /* The disk has a marker here, because the program has removed the host's file. */
  int isRemoved;
  /* The host's attributes. `describe` turns them into those that programs see. */
  struct stat status;
} Place;

/* Finds a place whose folder exists. `flags` may have AT_SYMLINK_NOFOLLOW. */
long locate(Place *place, int folderFd, const char *path, int flags);
long locateExisting(Place *place, int folderFd, const char *path, int flags);
long readLink(const Place *place, char target[PATH_MAX]);
/* Must be called when a folder is created, removed or renamed. */
void forgetFolders(void);

/* ---- mounts.c ---- */

/* Returns the host's name for a program's path. It is valid until the next call. */
const char *realPathOf(const char *path);
/* Returns the working directory's fixed name if the path is another name for it, and otherwise NULL. */
const char *fixedNameOf(const char *path);

/* ---- host-files.c ---- */

/* machine.ts has the same list. */
typedef enum { OPENED, EXAMINED, DATED, LISTED } Use;
/* Reports that the run depends on the host's file at this path, or on its absence. */
void reportUse(const char *path, Use use);
int isHiddenOnHost(const char *path);
mode_t modeOfHostFile(mode_t mode);
int keepsHostDate(const char *path);
uint64_t numberOfHostFile(const char *path);

/* ---- inodes.c ---- */

/* The attributes of a file for which the host's values would differ from run to run. */
typedef struct Inode {
  struct Inode *next;
  uint64_t hostDevice, hostNumber, number;
  mode_t mode;
  struct timespec accessed, modified, changed;
  /* Space is allocated up to here, even beyond the file's end. */
  off_t reserved;
  struct Hole *holes;
  /* True if its last name is gone, so that closing it frees its blocks. */
  int isUnlinked;
  /* `digest` is of the contents when they were last checked for writes through a mapping (mapped-files.c). */
  int isMappedForWriting, hasMappedWrites;
  uint64_t digest;
  /* Open descriptions, and the journal that they share (disk.c). */
  int openings;
  struct Journal *journal;
  struct Lock *locks;
} Inode;

uint64_t newInodeNumber(void);
/* `hostPath` is NULL for a file of the disk. */
Inode *inodeOf(const struct stat *status, const char *hostPath);
Inode *inodeAt(const Place *place);
/* Starts the record of a file that has just been created, possibly on an inode that the host has reused. */
Inode *newInode(const struct stat *status, mode_t mode);
/* These record a change to the contents, and to the attributes alone. */
void touch(Inode *inode);
void touchAttributes(Inode *inode);
/* The owner keeps full access on the host. Permissions are reported, but not enforced. */
mode_t hostModeOf(mode_t mode);
long sys_newfstatat(int folderFd, const char *path, struct stat *status, int flags);
long describeFile(File *file, struct stat *status);

/* ---- stored-files.c, folders.c, tree.c ---- */

/* An open file or folder of the host or the disk. */
typedef struct StoredFile {
  File file;
  struct StoredFile *next;
  int hostFd;
  Origin origin;
  Inode *inode;
  char *path;
  /* True if its contents do not survive a restart. */
  int isVolatile;
  /* A folder's entries, and the position in them. */
  Queue entries;
  size_t position;
} StoredFile;

extern const FileType storedType;
extern StoredFile *storedFiles;
int isVolatilePath(const char *path);
/* Returns NULL unless the descriptor is such a file. */
StoredFile *storedFileOf(int fd);
/* Returns a descriptor of the host. The simulator learns which of the host's files a run depends on. */
long openOnHost(const Place *place, int flags);
/* Returns a new file that exists only in memory. */
StoredFile *memoryFile(const char *name, const void *bytes, size_t length);

void addEntry(Queue *entries, const char *name, mode_t mode);
int isEmptyFolder(const Place *folder);
/* Updates the paths of working directories and open files. */
void followRename(const char *from, const char *to);

/* Returns the result of a change to the disk, unless the host ran out of space for it. */
long checkSpace(long result);
/* Creates a file of any type except a symbolic link. */
long createNode(Place *place, mode_t mode);
/* Copies a file of the host to the disk, before it changes. */
long moveToDisk(Place *place);
/* Moves a file of the host to the disk if it is a hard link to one that has been moved. */
void followHardLink(Place *place);
/* Gives the identity, locks and open files of the host's file to its copy on the disk. */
void replaceInode(Inode *original, const struct stat *copy, const char *diskPath);

/* ---- blocks.c. `size` is always the file's size before the change. ---- */

void setDiskFull(int isFull);
off_t freeSpace(void);
/* The space that the file needs in order to store this range. */
off_t missingSpace(const Inode *inode, off_t size, off_t from, off_t to);
/* How much of a write the disk has room for. */
off_t lengthThatFits(const Inode *inode, off_t size, off_t from, off_t length);
void allocateBlocks(Inode *inode, off_t size, off_t from, off_t to);
void resizeBlocks(Inode *inode, off_t size, off_t newSize);
/* Must be called when a name has been removed or replaced. */
void unlinkBlocks(const Place *place);
void forgetHoles(Inode *inode);

/* ---- disk.c, locks.c ---- */

extern int64_t writesUntilCrash;
void setDiskState(int64_t writes, char health);
void finishSync(int64_t ticket, int isDurable);
/* An offset of -1 is the file's position. */
long writeToDisk(StoredFile *file, Buffers from, off_t offset);
/* Syncing takes virtual time, unless the file has no unsynced writes. The call returns `result` afterward. */
long awaitSync(StoredFile *file, long result);
/* Fails, and sends SIGXFSZ, if the process may not make a file this large. */
long checkFileSize(off_t size);
void closeJournal(Inode *inode);
void removeJournal(const Inode *inode);

long controlLock(StoredFile *file, int command, struct flock *request);
/* The owner is a process or an open file. */
void releaseLocks(Inode *inode, const void *owner);

/* ---- proc.c, memory.c, mapped-files.c ---- */

/* Returns true, and sets the origin and status, if the place is in a process's folder in /proc. */
int lookUpInProc(Place *place);
long readProcLink(const char *path, char target[PATH_MAX]);
void listProc(Queue *entries, const char *path);
/* Returns a reference. */
File *openInProc(const char *path);

/* Like mapMemory, for a mapping of an object that other processes may map too. */
long mapShared(uintptr_t address, size_t size, int protection, int flags, StoredFile *file, off_t offset);
void watchMappedWrites(StoredFile *file);
/* Updates the file's date if it has changed since the last check. */
void noticeMappedWrites(Inode *inode);
