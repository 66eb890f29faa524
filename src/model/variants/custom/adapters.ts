/** The adapters of all released decisions. */
import type { Replaced } from "../../decisions.ts";
import type { Decisions } from "../entry.ts";
import type { AdapterContext, Adapters, DecisionName } from "./adapter.ts";
import { BROKER_ADAPTERS } from "./broker-adapters.ts";
import { CONTROL_ADAPTERS } from "./control-adapters.ts";

export const ADAPTERS: Adapters = { ...BROKER_ADAPTERS, ...CONTROL_ADAPTERS };

export const DECISION_NAMES = Object.keys(ADAPTERS) as readonly DecisionName[];

/** Returns the entries of the model's tables that these decisions replace. */
export function replacedTables(
  replaced: readonly { readonly decision: DecisionName; readonly context: AdapterContext<never> }[],
): Replaced<Decisions> {
  const tables: { [module: string]: object } = {};
  for (const { decision, context } of replaced) {
    for (const [module, entries] of Object.entries(ADAPTERS[decision](context as never)))
      tables[module] = { ...tables[module], ...entries };
  }
  return tables;
}
