/*
 * Which blocks a file has, and what a full disk still takes. The host's own allocation differs between file
 * systems, so it is never consulted. A file has every block up to its end or its reserve, apart from its holes.
 */
#include "paths.h"

/* Both ends are multiples of the block size, which is a page. */
typedef struct Hole {
  struct Hole *next;
  off_t from, to;
} Hole;

enum { BLOCK = PAGE };
#define PLENTY ((off_t)1 << 35)

static int isFull;
/* The bytes that programs have freed since the disk became full, and have not used again. */
static off_t freed;

void setDiskFull(int full) {
  if (full != isFull) freed = 0;
  isFull = full;
}

off_t freeSpace(void) { return isFull ? freed : PLENTY; }

static off_t blockStart(off_t offset) { return offset / BLOCK * BLOCK; }
static off_t blockEnd(off_t offset) { return blockStart(offset + BLOCK - 1); }
static off_t endOf(const Inode *inode, off_t size) { return blockEnd(MAX(size, inode->reserved)); }

off_t missingSpace(const Inode *inode, off_t size, off_t from, off_t to) {
  from = blockStart(from);
  to = blockEnd(to);
  off_t missing = MAX(0, to - MAX(from, endOf(inode, size)));
  EACH(hole, inode->holes) missing += MAX(0, MIN(to, hole->to) - MAX(from, hole->from));
  return missing;
}

off_t lengthThatFits(const Inode *inode, off_t size, off_t from, off_t length) {
  if (!isFull || missingSpace(inode, size, from, from + length) <= freed) return length;
  off_t to = blockStart(from);
  while (missingSpace(inode, size, from, to + BLOCK) <= freed) to += BLOCK;
  return MAX(0, to - from);
}

/* A write through a mapping could fill a hole unnoticed, so such a file has none. */
static void addHole(Inode *inode, off_t from, off_t to) {
  if (from < to && !inode->isMappedForWriting) inode->holes = duplicate(&(Hole){inode->holes, from, to}, sizeof(Hole));
}

static void removeHoles(Inode *inode, off_t from, off_t to) {
  for (Hole *hole = inode->holes, *next; hole; hole = next) {
    next = hole->next;
    if (hole->to <= from || hole->from >= to) continue;
    REMOVE(inode->holes, hole);
    addHole(inode, hole->from, from);
    addHole(inode, to, hole->to);
    release(hole);
  }
}

void forgetHoles(Inode *inode) { removeHoles(inode, 0, INT64_MAX); }

void allocateBlocks(Inode *inode, off_t size, off_t from, off_t to) {
  if (isFull) freed -= missingSpace(inode, size, from, to);
  addHole(inode, endOf(inode, size), blockStart(from));
  removeHoles(inode, blockStart(from), blockEnd(to));
}

void resizeBlocks(Inode *inode, off_t size, off_t newSize) {
  off_t end = endOf(inode, size), newEnd = blockEnd(newSize);
  if (newSize > size) return addHole(inode, end, newEnd);
  freed += end - newEnd - missingSpace(inode, size, newEnd, end);
  removeHoles(inode, newEnd, end);
  inode->reserved = 0;
}

void unlinkBlocks(const Place *place) {
  if (!S_ISREG(place->status.st_mode) || isVolatilePath(place->path)) return;
  if (place->origin == ON_DISK && place->status.st_nlink > 1) return;
  Inode *inode = inodeAt(place);
  inode->isUnlinked = inode->openings > 0;
  if (!inode->isUnlinked) resizeBlocks(inode, place->status.st_size, 0);
}
