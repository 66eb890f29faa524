/** The inputs of a run that has ended, and what became of them. */

import { effectsOf } from "../../../src/faults/plan.ts";
import { onlyKills, pauses } from "../../../src/observe/declared-effects.ts";
import type { HttpExchange } from "../../../src/trial/applications/records.ts";
import type { Input } from "../../../src/workloads/input-script.ts";
import { inputsIn, SHARED } from "../host/comparison/end-state.ts";
import type { Item } from "../host/effects/items.ts";
import { succeeded } from "../host/neighbors/earlier-responses.ts";
import type { TakenStep } from "../host/steps/step-log.ts";
import type { ServiceRun } from "./service-run.ts";

/** Identifies an input across runs. */
export const keyOf = ({ source, number }: Input): string => `${source} ${number}`;
export const keyOfOrder = (inputs: readonly Input[]): string => inputs.map(keyOf).join();
export const sentIn = ({ applications }: ServiceRun): readonly Input[] =>
  applications.script?.sent ?? [];
export const itemsIn = ({ applications }: ServiceRun): readonly Item[] =>
  applications.effects?.items ?? [];

/** The exchange of each input that is a request, by the input's key. */
export function exchangesIn(run: ServiceRun): Map<string, HttpExchange | undefined> {
  return new Map(
    run.applications.requests.flatMap(({ exchanges }, i) =>
      sentIn(run)
        .filter(({ source }) => source === `http${i + 1}`)
        .map((input, j) => [keyOf(input), exchanges[j]] as const),
    ),
  );
}

/** True for a request such as a login, which is sent until it has succeeded once. */
export function isSentOnce({ result }: ServiceRun, { source }: Input): boolean {
  return (
    result.scenario.http?.requests.some(({ once }, i) => once && source === `http${i + 1}`) === true
  );
}

/** True if each response to some request is used by another. */
export function hasChainedRequests({ result }: ServiceRun): boolean {
  return result.scenario.http?.requests.some(({ name, once }) => name && !once) === true;
}

/** The inputs that may have reached an application. */
export function deliveredIn(run: ServiceRun): Input[] {
  const exchanges = exchangesIn(run);
  const records = itemsIn(run).filter(({ kind }) => kind === "record");
  return sentIn(run).filter((input) => {
    const exchange = exchanges.get(keyOf(input));
    if (exchange === undefined)
      return input.ids.length === 0 || records.some((item) => inputsIn(item, [input]).length > 0);
    return isSentOnce(run, input) ? succeeded(exchange) : run.applications.wasDelivered(exchange);
  });
}

/** True if the faults only killed or paused applications, so that no request of theirs was made to fail. */
export function hadOnlyCrashes({ result, applications }: ServiceRun): boolean {
  return result.plan.faults.every(
    (fault) =>
      (onlyKills(effectsOf(fault)) || pauses(effectsOf(fault))) &&
      applications.nodes.some(({ name }) => name === fault.target),
  );
}

/** The writes that name an input. All writes count for the shared entries. */
export function writesFor({ applications }: ServiceRun, owner: string): TakenStep[] {
  return applications.steps.taken.filter(
    ({ kind, inputs = [] }) =>
      kind === "write" && (owner === SHARED || inputs.some(({ ids }) => ids[0] === owner)),
  );
}
