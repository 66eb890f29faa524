/** Negotiates the versions of the built-in clients' requests with a real broker (KIP-35). */
import { TrialInconclusive } from "../../../src/cluster/errors.ts";
import { type AnyApi, WIRE_APIS } from "../../../src/protocol/apis.ts";
import { readResponseBody, writeRequest } from "../../../src/protocol/frame.ts";
import type { Reader } from "../../../src/protocol/reader.ts";

const API = WIRE_APIS.ApiVersions as unknown as AnyApi;
/** Every broker accepts this version of ApiVersions. */
const VERSION = 0;

export interface VersionRange {
  readonly apiKey: number;
  readonly minVersion: number;
  readonly maxVersion: number;
}

export function apiVersionsRequest(clientId: string): Uint8Array {
  return writeRequest(API, { version: VERSION, correlationId: 0, clientId }, {});
}

/** `reader` is positioned after the response's correlation id. */
export function readVersionRanges(reader: Reader): readonly VersionRange[] {
  return (readResponseBody(API, VERSION, reader) as { apiKeys: VersionRange[] }).apiKeys;
}

/** Returns the broker's newest version up to the wanted one. Throws TrialInconclusive if there is none. */
export function negotiate(
  name: string,
  wanted: { readonly api: AnyApi; readonly version: number },
  ranges: readonly VersionRange[],
): number {
  const range = ranges.find(({ apiKey }) => apiKey === wanted.api.key);
  if (range === undefined || range.minVersion > wanted.version)
    throw new TrialInconclusive(
      `a built-in client needs ${name}, which the broker does not support`,
    );
  return Math.min(wanted.version, range.maxVersion);
}
