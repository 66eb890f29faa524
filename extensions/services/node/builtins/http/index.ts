/** `node:http` and `node:https`, over the simulated network. */
import * as http from "node:http";
import type { Surroundings } from "../net.ts";
import { agentsOf, type RequestOptions, requestOf } from "./client.ts";
import { incomingOf, outgoingOf } from "./messages.ts";
import { HttpServer, responseOf } from "./server.ts";

type Listener = (response: unknown) => void;

/** Parses `(url, options, done)`, all of which are optional. */
function optionsOf(args: readonly unknown[]): { options: RequestOptions; done?: Listener } {
  const done = args.find((word) => typeof word === "function") as Listener | undefined;
  const [first, second] = args;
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
  const request = (...args: unknown[]) => {
    const { options, done } = optionsOf(args);
    return new ClientRequest(options, secure, done);
  };
  const get = (...args: unknown[]) => request(...args).end();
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
