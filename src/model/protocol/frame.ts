/** The frames sent over a Kafka connection. */
import type { ApiName, RequestBody, ResponseBody } from "../../protocol/apis.ts";

interface Framed<A, IsResponse, Body> {
  readonly response: IsResponse;
  readonly api: A;
  readonly correlationId: number;
  /** Empty in responses. */
  readonly clientId: string;
  readonly body: Body;
}

/** A union discriminated by `api`. */
export type RequestFrame<A extends ApiName = ApiName> = {
  [B in A]: Framed<B, false, RequestBody[B]>;
}[A];
export type ResponseFrame<A extends ApiName = ApiName> = {
  [B in A]: Framed<B, true, ResponseBody[B]>;
}[A];
export type Frame = RequestFrame | ResponseFrame;

export function requestFrame<A extends ApiName>(
  api: A,
  correlationId: number,
  clientId: string,
  body: RequestBody[A],
): RequestFrame {
  return frame(false, api, correlationId, clientId, body) as RequestFrame;
}

export function responseFrame<A extends ApiName>(
  { api, correlationId }: { readonly api: A; readonly correlationId: number },
  body: ResponseBody[A],
): ResponseFrame {
  return frame(true, api, correlationId, "", body) as ResponseFrame;
}

/** The only place that makes frames, so that the hot path sees one hidden class. */
function frame(
  response: boolean,
  api: ApiName,
  correlationId: number,
  clientId: string,
  body: unknown,
): unknown {
  return { response, api, correlationId, clientId, body };
}
