/** Decides which nodes `maxDown` allows to be down at once. */

import { lackingUnit, type MaxDown, UNITS } from "../../faults/max-down.ts";
import { type Domain, domainsOf, type Layout, singly } from "./layout.ts";

/** Some nodes out of a list. Which ones a role or a random target hits is known only in the trial. */
export interface Selection {
  readonly count: number;
  readonly among: readonly string[];
}

interface Cap {
  readonly domains: readonly Domain[];
  readonly most: number;
}

export class DownLimit {
  readonly #caps: Cap[];

  /** Throws RangeError if the scenario lacks the unit of a limit. */
  constructor(layout: Layout, maxDown: MaxDown) {
    this.#caps = UNITS.flatMap((unit) => {
      const [most, domains] = [maxDown[unit], domainsOf(layout, unit)];
      if (most === undefined) return [];
      if (domains.length > 0) return { domains, most };
      throw new RangeError(`maxDown: ${lackingUnit(unit)}`);
    });
    // The quorum loses its majority only together with a broker, a rack or a zone that the limit allows.
    const { quorum, scenario } = layout;
    const isLimited = (name: string): boolean =>
      this.#caps.some(({ domains }) => domains.some(({ nodes }) => nodes.includes(name)));
    const minority = Math.floor(((scenario.cluster.voters ?? quorum.length) - 1) / 2);
    if (!quorum.every(isLimited)) this.#caps.push({ domains: singly(quorum), most: minority });
  }

  /** True if these nodes may be down at once, whichever of them the trial selects. */
  allows(selections: readonly Selection[]): boolean {
    return this.#caps.every(({ domains, most }) => {
      const touchedBy = (names: readonly string[]): Domain[] =>
        domains.filter(({ nodes }) => nodes.some((name) => names.includes(name)));
      const isCertain = ({ count, among }: Selection): boolean => count >= among.length;
      const certain = touchedBy(selections.filter(isCertain).flatMap(({ among }) => among));
      const possible = touchedBy(selections.flatMap(({ among }) => among));
      const further = selections.map(({ count, among }) =>
        Math.min(count, touchedBy(among).filter((domain) => !certain.includes(domain)).length),
      );
      const sum = further.reduce((total, count) => total + count, certain.length);
      return Math.min(sum, possible.length) <= most;
    });
  }
}

export function exactly(names: readonly string[]): Selection {
  return { count: names.length, among: names };
}
