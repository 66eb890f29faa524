/* The few string functions that the kernel needs. */
#include "kernel.h"

#include <stdarg.h>

size_t strlen(const char *text) {
  size_t length = 0;
  while (text[length]) length++;
  return length;
}

int strcmp(const char *a, const char *b) {
  while (*a && *a == *b) a++, b++;
  return (unsigned char)*a - (unsigned char)*b;
}

int memcmp(const void *first, const void *second, size_t length) {
  for (const unsigned char *a = first, *b = second; length > 0; a++, b++, length--) {
    if (*a != *b) return *a - *b;
  }
  return 0;
}

char *strrchr(const char *text, int wanted) {
  const char *last = NULL;
  for (; *text; text++) {
    if (*text == wanted) last = text;
  }
  return (char *)last;
}

char *copyText(const char *text) { return duplicate(text, strlen(text) + 1); }

const char *afterPrefix(const char *text, const char *prefix) {
  while (*prefix && *text == *prefix) text++, prefix++;
  return *prefix ? NULL : text;
}

uint64_t takeNumber(const char **text) {
  uint64_t number = 0;
  while (**text >= '0' && **text <= '9') number = number * 10 + *(*text)++ - '0';
  return number;
}

/* FNV-1a. */
uint64_t hashText(const char *text) {
  uint64_t hash = 0xcbf29ce484222325;
  while (*text) hash = (hash ^ (unsigned char)*text++) * 0x100000001b3;
  return hash;
}

static char *writeDigits(char *into, uint64_t number, unsigned base) {
  if (number >= base) into = writeDigits(into, number / base, base);
  *into = "0123456789abcdef"[number % base];
  return into + 1;
}

size_t format(char *into, const char *pattern, ...) {
  char *at = into;
  va_list values;
  va_start(values, pattern);
  for (; *pattern; pattern++) {
    if (*pattern != '%') *at++ = *pattern;
    else if (*++pattern == 's') {
      for (const char *text = va_arg(values, const char *); *text; text++) *at++ = *text;
    } else {
      long number = *pattern == 'l' ? (pattern++, va_arg(values, long)) : va_arg(values, int);
      if (*pattern == 'd' && number < 0) *at++ = '-', number = -(uint64_t)number;
      at = writeDigits(at, number, *pattern == 'x' ? 16 : 10);
    }
  }
  va_end(values);
  *at = 0;
  return at - into;
}
