/** A connection as whoever runs in a trial has it: bytes that come, and bytes that go. */
import type { CloseReason } from "../sim/index.ts";

export interface SocketHandler {
  opened(): void;
  received(bytes: Uint8Array): void;
  /** The other side sends no more, and may still listen. */
  finished?(): void;
  ended(reason: CloseReason): void;
}

export interface VirtualSocket {
  write(bytes: Uint8Array): void;
  /** Sends no more; what comes is still received. */
  finish(): void;
  end(): void;
}
