/**
 * Names every header in which a trial differs from its twin. That includes those that are left out of the
 * end state: credentials, idempotency keys and the headers of a retry.
 */
import { HTTP_TRANSPORT } from "../host/effects/items.ts";
import { itemsIn } from "./run-inputs.ts";
import type { ServiceRun } from "./service-run.ts";

/** The label and the value of each header of a call or a record. */
function headersIn(run: ServiceRun): (readonly [string, string])[] {
  const ofCalls = itemsIn(run).flatMap(({ kind, place, fields = [] }) =>
    fields
      .filter(([path]) => kind === "call" && path.startsWith("headers."))
      .filter(([path]) => !HTTP_TRANSPORT.test(path.replace("headers.", "")))
      .map(([path, value]) => [`${place}.${path}`, value] as const),
  );
  const ofRecords = run.applications.steps.taken.flatMap(({ place, headers = [] }) =>
    headers.map(([name, value]) => [`topic ${place}.headers.${name}`, value] as const),
  );
  return [...ofCalls, ...ofRecords];
}

export function differingHeaders(trial: ServiceRun, twin: ServiceRun): string[] {
  const own = headersIn(trial);
  const usual = headersIn(twin);
  const known = new Set(usual.map(String));
  const labels = new Set(own.map(([label]) => label));
  const added = own.filter((header) => !known.has(String(header)));
  const absent = usual.filter(([label]) => !labels.has(label));
  return [...new Set([...added, ...absent].map(([label]) => label))];
}
