/** Describes the planned faults: the scenario's list and the nemesis's configuration. */
import type { NemesisDraw } from "../../../faults/nemesis.ts";
import { formatFault } from "../../../faults/written.ts";
import type { Scenario } from "../../../scenario/scenario.ts";
import { items } from "./fields.ts";
import { plural } from "./text.ts";

export function planLines(scenario: Scenario, nemesis: NemesisDraw | null): string[] {
  const faults = scenario.faults.map(formatFault);
  if (nemesis === null) return items("Faults", faults.length === 0 ? ["none"] : faults);
  const enabled = nemesis.drawn
    .filter(({ enabled }) => enabled)
    .map(({ kind, description, count }) => {
      const planned = count > 0 ? `, ${plural(count, "fault")} planned` : "";
      return `${kind}: ${description}${planned}`;
    });
  const disabled = nemesis.drawn.filter(({ enabled }) => !enabled).map(({ kind }) => kind);
  return [
    ...items("Faults", faults),
    ...items("Nemesis", [
      ...(enabled.length === 0 ? ["generates no faults"] : enabled),
      ...(disabled.length === 0 ? [] : [`disabled: ${disabled.join(", ")}`]),
    ]),
  ];
}
