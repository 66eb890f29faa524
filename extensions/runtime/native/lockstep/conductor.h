/*
 * The conductor runs one incarnation of a program. It speaks the simulator's protocol
 * (runtime/protocol.ts), holds the far ends of the program's connections, and lends the baton to the
 * program for the length of a turn.
 */
#pragma once
#include "world.h"

enum { FROM_SIMULATOR = 3, TO_SIMULATOR = 4 };

/* ---- conductor.c ---- */

void sendMessage(char kind, int64_t number, const void *body, uint32_t length);
/* Kills the program and exits. */
_Noreturn void endAll(void);
/* Tells the simulator why the program cannot be simulated, and exits. */
_Noreturn void giveUp(const char *format, ...) __attribute__((format(printf, 1, 2)));
void *resize(void *memory, size_t size);

/* ---- relay.c ---- */

void collectListeners(int control);
/* Handles a message from the simulator about a connection. */
void relayInput(char kind, int64_t id, const char *body, uint32_t length);
/* Moves bytes in both directions. Returns true if another round may move more. */
int relayBytes(void);

/* ---- watchdog.c ---- */

/* The real time that one turn may take. */
extern int turnLimitMillis;
void startTurn(void);
/* Waits until the baton returns, or its holder has died. */
void awaitReturn(void);
void checkForForeignThreads(void);
