/**
 * Noise explains a value, but not a second effect. A field that varies without faults cannot be compared, so
 * this examines how it was written, and which other fields it agrees with.
 */
import { groupBy } from "../../../src/util/group-by.ts";
import { isHeader, isMessage } from "../host/comparison/differences.ts";
import { COUNT } from "../host/comparison/end-state.ts";
import { SecondMessages } from "./second-messages.ts";
import { furtherPlaceIn, otherShapeIn } from "./second-outcomes.ts";
import { SecondWrites } from "./second-writes.ts";
import type { Evidence, Suspicion } from "./suspicion.ts";

/** Returns at most one suspicion for each noisy field. Throws NotComparable. */
export function secondEffectsIn(evidence: Evidence): Suspicion[] {
  const messages = new SecondMessages(evidence);
  const writes = new SecondWrites(evidence);
  const noise = evidence.witness.noise.filter((field) => field.path !== COUNT && !isHeader(field));
  const ofFields = [...groupBy(noise, ({ name }) => name).values()].map((field) =>
    isMessage(field[0])
      ? (otherShapeIn(field, evidence) ?? messages.find(field))
      : writes.find(field),
  );
  return [...ofFields, furtherPlaceIn(evidence)].filter((one) => one !== null);
}
