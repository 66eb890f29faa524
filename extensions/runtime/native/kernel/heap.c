/* The kernel's memory. Blocks have sizes that are powers of two, and each size has a list of free ones. */
#include "kernel.h"

typedef struct Block {
  _Alignas(64) struct Block *next;
  int order;
} Block;

static Block *freeBlocks[64];
static size_t used;

void *allocate(size_t size) {
  int order = 7;
  while ((1ul << order) - sizeof(Block) < MIN(size, HEAP_SIZE)) order++;
  Block *block = freeBlocks[order];
  if (block) {
    freeBlocks[order] = block->next;
    return memset(block + 1, 0, size);
  }
  block = (Block *)(HEAP_START + used);
  used += 1ul << order;
  if (used > HEAP_SIZE) unsupported("needs more than 4 GB for its sockets, pipes and threads");
  block->order = order;
  return block + 1;
}

void release(void *memory) {
  if (memory == NULL) return;
  Block *block = (Block *)memory - 1;
  block->next = freeBlocks[block->order];
  freeBlocks[block->order] = block;
}

void *duplicate(const void *bytes, size_t length) { return memcpy(allocate(length), bytes, length); }

char *extend(Queue *queue, size_t length) {
  size_t kept = queued(queue);
  if (kept == 0) queue->from = queue->to = 0;
  if (queue->to + length > queue->capacity) {
    size_t capacity = 2 * (kept + length);
    char *bytes = memcpy(allocate(capacity), front(queue), kept);
    release(queue->bytes);
    *queue = (Queue){bytes, 0, kept, capacity};
  }
  queue->to += length;
  return queue->bytes + queue->to - length;
}

void push(Queue *queue, const void *bytes, size_t length) { memcpy(extend(queue, length), bytes, length); }
