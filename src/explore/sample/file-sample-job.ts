/** Runs the ordinary trials of a scenario as jobs, which all inquiries share. */
import type { Job } from "../engine/inquiry.ts";
import { emptyReport } from "../engine/report.ts";
import { sampleFile } from "./file-sample.ts";
import { type FileSampleRequest, trialLists } from "./trial-list.ts";

/** They stay at the bound of one fault. As the first jobs, they precede every search for one on a thread. */
export function fileSampleJobs(request: FileSampleRequest): Job[] {
  const initial = emptyReport([]);
  return trialLists(request).map((list) => ({
    initial,
    *run() {
      const progress = { kind: "progress", faults: 1, states: 0, done: 0 } as const;
      yield progress;
      const sampling = sampleFile(request, list);
      let next = sampling.next();
      for (; !next.done; next = sampling.next()) yield progress;
      yield { kind: "report", report: { ...initial, samplePart: next.value, isSufficient: true } };
    },
  }));
}
