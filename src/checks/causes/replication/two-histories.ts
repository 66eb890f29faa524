/** Without leader epochs nothing ever reconciles the logs. */
import { defineCause } from "../cause.ts";
import { DIVERGED, waiveDiverged } from "../shared/divergence.ts";
import { Losses } from "../shared/losses.ts";
import { Replicas } from "../shared/replicas.ts";
import { CUT_TO_HIGH_WATERMARK } from "./cut-to-high-watermark.ts";

export const TWO_HISTORIES = defineCause({
  name: "two-histories",
  ...DIVERGED,
  reason: "replicas cannot detect diverging logs before Kafka 0.11",
  fact: "before 0.11, replicas have no leader epochs and can keep different records at the same offsets",
  remedies: ["newer-release", "clean-elections"],
  bug: CUT_TO_HIGH_WATERMARK.bug,
  watch({ use, waive }) {
    use(Replicas).damaged.listen((partition, { kind, at, from }, { cause }) => {
      const because = `replicas have no leader epochs before Kafka 0.11, and ${cause}`;
      if (kind !== "hole") waiveDiverged(waive, { at, because, partition, from });
    });
    use(Losses).waived.listen(({ partition, loss, root }) => {
      waiveDiverged(waive, { ...root, partition, from: loss.from });
    });
  },
});
