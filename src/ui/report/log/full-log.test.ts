import { expect, it } from "vitest";
import { formatObservation } from "./full-log.ts";

it("leaves out the batches that earlier cleanings removed, which nest without bound", () => {
  const batch = { baseOffset: 9, cleaned: { removedBefore: [{ baseOffset: 8 }] } };
  const line = formatObservation({ kind: "LogCleaned", removed: [{ batch }] });
  expect(line).toContain('{"baseOffset":9,"cleaned":{}}');
});
