/** `node:http` and `node:https`, over the simulated network. */
import * as http from "node:http";
import type { Surroundings } from "../net.ts";
import { agentsOf, type RequestOptions, requestOf } from "./client.ts";
import { incomingOf, outgoingOf } from "./messages.ts";
import { HttpServer, responseOf } from "./server.ts";

type Listener = (response: unknown) => void;

/** `(url, options, done)`, each of which may be left out. */
function optionsOf(words: readonly unknown[]): { options: RequestOptions; done?: Listener } {
  const done = words.find((word) => typeof word === "function") as Listener | undefined;
  const [first, second] = words;
  const isUrl = typeof first === "string" || (first as URL | null)?.searchParams !== undefined;
  const url = isUrl ? new URL(String(first)) : null;
  const more = (url === null ? first : second) as RequestOptions | undefined;
  const given = typeof more === "object" ? more : {};
  if (url === null) return { options: given, ...(done === undefined ? {} : { done }) };
  const { username, password, protocol, hostname, port, pathname, search } = url;
  const auth = username === "" ? {} : { auth: decodeURIComponent(`${username}:${password}`) };
  const place = { protocol, hostname, port, path: pathname + search };
  return { options: { ...place, ...auth, ...given }, ...(done === undefined ? {} : { done }) };
}

export function webOf(of: Surroundings, secure: boolean): object {
  const ClientRequest = requestOf(of);
  const request = (...words: unknown[]) => {
    const { options, done } = optionsOf(words);
    return new ClientRequest(options, secure, done);
  };
  const get = (...words: unknown[]) => request(...words).end();
  class Server extends HttpServer {
    constructor(options?: unknown, listener?: unknown) {
      super(of, secure, options, listener);
    }
  }
  const { METHODS, STATUS_CODES, maxHeaderSize, validateHeaderName, validateHeaderValue } = http;
  const plain = {
    METHODS,
    STATUS_CODES,
    maxHeaderSize,
    validateHeaderName,
    validateHeaderValue,
    setMaxIdleHTTPParsers: () => undefined,
    ClientRequest,
    IncomingMessage: incomingOf(of),
    OutgoingMessage: outgoingOf(of),
    ServerResponse: responseOf(of),
  };
  return {
    ...(secure ? {} : plain),
    ...agentsOf(of, secure),
    Server,
    createServer: (options?: unknown, listener?: unknown) => new Server(options, listener),
    request,
    get,
  };
}
