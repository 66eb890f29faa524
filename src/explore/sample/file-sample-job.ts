/** Runs the ordinary trials of a scenario as a job, which all inquiries share. */
import type { Job } from "../engine/inquiry.ts";
import { emptyReport } from "../engine/report.ts";
import { type FileSampleRequest, sampleFile } from "./file-sample.ts";

/** It stays at the bound of one fault. As the first job, it precedes every search for one on its thread. */
export function fileSampleJob(request: FileSampleRequest): Job {
  const initial = emptyReport([]);
  return {
    initial,
    *run() {
      const progress = { kind: "progress", faults: 1, states: 0, done: 0 } as const;
      yield progress;
      const sampling = sampleFile(request);
      let next = sampling.next();
      for (; !next.done; next = sampling.next()) yield progress;
      yield { kind: "report", report: { ...initial, fileSamples: next.value, isSufficient: true } };
    },
  };
}
