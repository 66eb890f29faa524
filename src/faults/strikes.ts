/** Generates individual faults for the nemesis. */
import type { Micros } from "../sim/index.ts";
import { type Aim, Draw, type StrikeContext } from "./draws.ts";
import { inKRaft } from "./kraft-words.ts";
import { type Fault, type FaultKind, KINDS } from "./plan.ts";

/** Generates one fault of `kind` at `at`. `aim` can fix its target and duration. */
export function drawFault(
  kind: FaultKind,
  at: Micros,
  context: StrikeContext,
  aim: Aim = {},
): Fault {
  const fault = { kind, at, ...KINDS[kind].draw(new Draw(context, aim)) } as Fault;
  return context.topology.isKRaft ? inKRaft(fault) : fault;
}
