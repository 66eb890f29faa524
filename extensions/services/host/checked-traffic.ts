/** Undoes the masks in recorded traffic for the checks. Credentials stay masked. */
import { textOf } from "../../../src/model/clients/serializers.ts";
import type { HttpSeen, OutsideCall } from "../../../src/trial/applications/records.ts";
import type { Polled } from "../../../src/trial/participant.ts";
import type { Secrets } from "./secrets.ts";

export function checkedRecords(records: readonly Polled[], secrets: Secrets): Polled[] {
  const texts = new Map(
    [...secrets.records.originals].map(([masked, original]) => [
      textOf(masked),
      textOf(secrets.maskCredentials(original)),
    ]),
  );
  const restore = (text: string | null): string | null => text && (texts.get(text) ?? text);
  return records.map((one) => ({ ...one, key: restore(one.key), value: restore(one.value) }));
}

export function checkedHttp(seen: HttpSeen | null, secrets: Secrets): HttpSeen {
  const { requests = [], calls = [] } = seen ?? {};
  return {
    requests: requests.map((one) => ({ ...one, answer: secrets.forChecks(one.answer) })),
    calls: calls.map((one) => checkedCall(one, secrets)),
  };
}

export function checkedCall(call: OutsideCall, secrets: Secrets): OutsideCall {
  const headers = Object.entries(call.headers).map(([name, one]) => [name, secrets.forChecks(one)]);
  return {
    ...call,
    answer: secrets.forChecks(call.answer),
    url: secrets.forChecks(call.url),
    headers: Object.fromEntries(headers),
    body: secrets.forChecks(call.body),
  };
}
