/** Defines one API of the protocol: its key, versions and message schemas. */
import type { Reader } from "./reader.ts";
import type { Partly, Type, Version } from "./schema.ts";
import type { Writer } from "./writer.ts";

export interface Numbers {
  readonly key: number;
  /** The oldest and newest supported versions. */
  readonly versions: readonly [number, number];
  /** The first flexible version. */
  readonly flexible: number;
}

export interface Api<Request, Response> extends Numbers {
  readonly request: Message<Request>;
  readonly response: Message<Response>;
}

/** The types of the request and response objects that simulated nodes exchange. */
export interface SimulatedApi<Request, Response> {
  /** Never set. It exists only to carry the types. */
  readonly sent?: readonly [Request, Response];
}

export interface Message<T> {
  /** Throws WireError. */
  read(reader: Reader, version: number): T;
  /** Omitted fields take their defaults. Throws WireError. */
  write(writer: Writer, value: Partly<T>, version: number): void;
}

export type RequestOf<A> = A extends Api<infer Request, unknown> ? Request : never;
export type ResponseOf<A> = A extends Api<unknown, infer Response> ? Response : never;

export type SimulatedRequest<A> = A extends SimulatedApi<infer Request, unknown> ? Request : never;
export type SimulatedResponse<A> =
  A extends SimulatedApi<unknown, infer Response> ? Response : never;

export function api<Request, Response, SentRequest, SentResponse>(
  numbers: Numbers,
  request: Type<Request, SentRequest>,
  response: Type<Response, SentResponse>,
): Api<Request, Response> & SimulatedApi<SentRequest, SentResponse> {
  const versions: Version[] = [];
  for (let number = 0; number <= numbers.versions[1]; number++) {
    versions.push({ number, flexible: number >= numbers.flexible });
  }
  const message = <T>({ codec }: Type<T, unknown>): Message<T> => ({
    read: (reader, version) => codec.read(reader, versions[version] as Version),
    write: (writer, value, version) =>
      codec.write(writer, value as T, versions[version] as Version),
  });
  return { ...numbers, request: message(request), response: message(response) };
}
