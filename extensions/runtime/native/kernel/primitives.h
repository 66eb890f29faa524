/* The functions that this kernel and the preloaded library in ../lockstep share. Neither may call libc for them. */
#pragma once
#include <stdint.h>

/* Makes a system call on the host. Returns -errno on failure. */
static inline long rawCall(long number, long a, long b, long c, long d, long e, long f) {
#ifdef __aarch64__
  register long x8 __asm__("x8") = number, x0 __asm__("x0") = a, x1 __asm__("x1") = b, x2 __asm__("x2") = c;
  register long x3 __asm__("x3") = d, x4 __asm__("x4") = e, x5 __asm__("x5") = f;
  __asm__ volatile("svc 0" : "+r"(x0) : "r"(x8), "r"(x1), "r"(x2), "r"(x3), "r"(x4), "r"(x5) : "memory");
  return x0;
#else
  register long r10 __asm__("r10") = d, r8 __asm__("r8") = e, r9 __asm__("r9") = f;
  __asm__ volatile("syscall"
                   : "+a"(number)
                   : "D"(a), "S"(b), "d"(c), "r"(r10), "r"(r8), "r"(r9)
                   : "rcx", "r11", "memory");
  return number;
#endif
}
#define RAW_PADDED(n, a, b, c, d, e, f, ...) rawCall(n, (long)(a), (long)(b), (long)(c), (long)(d), (long)(e), (long)(f))
#define RAW(...) RAW_PADDED(__VA_ARGS__, 0, 0, 0, 0, 0, 0, 0)

#ifdef __aarch64__
/* If the next instruction reads the CPU's counter or its frequency, carries it out for a counter of nanoseconds. */
static inline int emulateCounter(unsigned long long *registers, unsigned long long *next, int64_t (*nanos)(void)) {
  const uint32_t frequency = 0xd53be000, counter = 0xd53be040, orderedCounter = 0xd53be0c0, zeroRegister = 31;
  uint32_t target = *(const uint32_t *)*next % 32, operation = *(const uint32_t *)*next - target;
  if (operation != frequency && operation != counter && operation != orderedCounter) return 0;
  if (target != zeroRegister) registers[target] = operation == frequency ? 1000000000 : nanos();
  *next += sizeof operation;
  return 1;
}
#endif

/* SplitMix64. */
static inline uint64_t nextRandom(uint64_t *state) {
  uint64_t z = *state += 0x9e3779b97f4a7c15;
  z = (z ^ z >> 30) * 0xbf58476d1ce4e5b9;
  z = (z ^ z >> 27) * 0x94d049bb133111eb;
  return z ^ z >> 31;
}
