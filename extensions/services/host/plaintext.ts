/** Recognizes a program that starts TLS with a simulated server, which speaks only plain text. */
import type { VirtualSocket } from "./application-runtime.ts";

export type Peer = "broker" | "database" | "web";

const REMEDIES: { readonly [peer in Peer]: string } = {
  broker: "Set security.protocol to PLAINTEXT or SASL_PLAINTEXT, or turn TLS off in the client",
  database: "Turn TLS off in its connection string (sslmode=disable, redis://, tls=false)",
  web: "Give it an http:// URL, and use the same in http.answers",
};

/** A TLS record of type handshake, whose first message is a ClientHello. */
const isClientHello = (bytes: Uint8Array): boolean =>
  bytes[0] === 22 && bytes[1] === 3 && bytes[5] === 1;

/** Passes everything on to `socket`, unless the first bytes start TLS. `refuse` then gets the remedy. */
export function plaintextOnly(
  socket: VirtualSocket,
  peer: Peer,
  refuse: (remedy: string) => void,
): VirtualSocket {
  let isFirst = true;
  return {
    write: (bytes) => {
      if (isFirst && isClientHello(bytes)) refuse(REMEDIES[peer]);
      else socket.write(bytes);
      isFirst = false;
    },
    finish: () => socket.finish(),
    end: () => socket.end(),
    isDrained: () => socket.isDrained?.() ?? true,
    transport: () => socket.transport?.(),
  };
}
