/*
 * The file format of a JVM image: a header, followed by page-aligned memory. image-save.c writes
 * it, and ../native/restore.c maps it into a new process.
 */
#ifndef IMAGE_H
#define IMAGE_H

#include <stdint.h>

#define IMAGE_MAGIC 0x326567616d69746bUL /* "ktimage2" */

/* A JVM's memory lies between these addresses, and the restore program lies below them. */
#define LOWEST_ADDRESS 0x20000000UL
#define HIGHEST_ADDRESS 0x7ffffffff000UL

/* Starts every message about a failed restore, so that the simulator does not blame the program. */
#define RESTORE_FAILED "cannot restore the JVM image: "

enum { PAGE = 4096, MAX_REGIONS = 4096, MAX_FILES = 512, PATHS_SIZE = 1 << 17 };

typedef enum {
  ZEROS,      /* anonymous memory */
  HEAP_ZEROS, /* the same, but worth huge pages because the process will fill it */
  IN_IMAGE,
  IN_FILE,    /* an unmodified part of a library or another file */
} RegionKind;

typedef struct Region {
  uint64_t address, length;
  uint64_t offset; /* in the image or the file */
  int16_t kind, protection;
  int32_t file;    /* an index into `files`, for IN_FILE */
} Region;

/* A file that the JVM has mapped or opened. The image is stale once any of them changes. */
typedef struct Dependency {
  int64_t size, seconds, nanos; /* the size and the modification time */
  int64_t path;                 /* an offset into `paths` */
} Dependency;

typedef struct ImageHeader {
  uint64_t magic;
  uint64_t size; /* of the whole image */
  /* The agent's entry point. `arguments` are the agent's options and then the Java command line. */
  void (*resume)(int count, char **arguments);
  uint64_t tls;  /* the thread-local storage of the process's first thread */
  int32_t regionCount, fileCount, pathsLength;
  Region regions[MAX_REGIONS];
  Dependency files[MAX_FILES];
  char paths[PATHS_SIZE];
} ImageHeader;

#endif
