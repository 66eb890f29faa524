/** `trial replay` and `trial view` for the failure file of a test that operated a `SimulatedCluster`. */

import type { Summary } from "../../analysis/summary/summary.ts";
import { type Call, type CallFile, callLines } from "../../api/fast-check/call-file.ts";
import {
  SimulatedCluster,
  type SimulatedClusterOptions,
  unmetByVariantOf,
} from "../../api/fast-check/simulated-cluster.ts";
import { REPORT } from "../../campaign/files/output-kinds.ts";
import { decide } from "../../trial/gate/decide.ts";
import { callReportHtml } from "../../ui/report/files/call-report.ts";
import { headlineLine, rowLines } from "../../ui/report/terminal/summary-lines.ts";
import { paint } from "../../ui/report/terminal/text.ts";
import { firstLineOf } from "../../util/first-line.ts";
import { UsageError } from "../../util/usage-error.ts";
import { ExitCode } from "../exit-code.ts";
import { rejectOtherFlags } from "../ignored-flags.ts";
import type { Io } from "../io.ts";
import { jsonLine } from "../json.ts";
import type { Output } from "../output.ts";
import type { ReplayReport } from "./replay-report.ts";

interface Replayed {
  readonly summary: Summary;
  readonly calls: readonly Call[];
  readonly fingerprint: string;
}

export function replayCallFile(
  file: CallFile,
  path: string,
  options: object,
  output: Output,
): Omit<ReplayReport, "file" | "wallMs"> {
  rejectOptions(
    options,
    [
      "json",
      "verbose",
      "variations",
      "budget",
      "workers",
      "junit",
      "code",
      "runCode",
      "allowKnownBugs",
    ],
    path,
  );
  const { summary, calls, fingerprint } = replay(file, path);
  const lines = callLines(calls).map((line) => `  ${line}`);
  output.say([headlineLine(summary, output.colors), "", ...rowLines(summary.rows), "", ...lines]);
  const sameFingerprint = fingerprint === file.fingerprint;
  const { status, headline } = summary;
  const { exitCode } = decide({ status, requirements: [] });
  const property = { message: file.message };
  const replayed = { sameFingerprint, recordedFingerprint: file.fingerprint };
  return {
    exitCode,
    status,
    summary: [headline],
    result: { status, exitCode, fingerprint, property, calls, replay: replayed },
  };
}

export function viewCallFile(
  file: CallFile,
  path: string,
  options: { readonly out?: string; readonly json?: boolean },
  io: Io,
): ExitCode {
  rejectOptions(options, ["json", "out", "code", "runCode"], path);
  const { summary, calls, fingerprint } = replay(file, path);
  const name = options.out ?? `commands-${fingerprint.slice(0, 8)}.html`;
  const html = callReportHtml(summary, calls);
  io.outputs.write(name, html, REPORT);
  if (options.json === true) {
    io.out(
      jsonLine({ file: name, bytes: Buffer.byteLength(html), status: summary.status, fingerprint }),
    );
  } else {
    io.err([headlineLine(summary, paint(false)), ...rowLines(summary.rows), ""].join("\n"));
    io.out(`${name}\n`);
  }
  return ExitCode.HELD;
}

function rejectOptions(options: object, allowed: readonly string[], path: string): void {
  rejectOtherFlags(
    options,
    allowed,
    `does not apply to ${path}, which records the calls of a test`,
  );
}

function replay(file: CallFile, path: string): Replayed {
  let cluster: SimulatedCluster;
  try {
    // An older file may name a variant that had no effect, which a new cluster rejects.
    const options: SimulatedClusterOptions = file.options;
    const { variant: _, ...onKafka } = options;
    cluster = new SimulatedCluster(unmetByVariantOf(options) === null ? options : onKafka);
  } catch (error) {
    throw new UsageError(`${path}: options: ${firstLineOf(error)}`);
  }
  for (const [i, { method, args }] of file.calls.entries()) {
    try {
      Reflect.apply(cluster[method], cluster, args);
    } catch (error) {
      // The cluster records a call's error, unless the call was malformed.
      if (cluster.calls.length === i)
        throw new UsageError(`${path}: calls[${i}]: ${firstLineOf(error)}`);
    }
  }
  const { calls, fingerprint } = cluster;
  const isSame = fingerprint === file.fingerprint;
  const isRepeated = calls.some(({ error }) => error === file.message);
  const note = isRepeated
    ? "The same call fails again."
    : "This result is from the recording. The test's own assertions are not run again.";
  const replayed = isSame
    ? "identical to the recording"
    : `differs from the recording, whose fingerprint is ${file.fingerprint}`;
  const summary: Summary = {
    status: isSame || isRepeated ? "violated" : "inconclusive",
    headline: `the test failed${isSame ? "" : " when recorded"}: ${file.message}`,
    rows: [
      { label: "Property", role: "property" as const, lines: [note] },
      { label: "Cluster", lines: [JSON.stringify(file.options)] },
      { label: "Fingerprint", lines: [fingerprint] },
      { label: "Replayed", lines: [replayed] },
    ],
  };
  return { summary, calls, fingerprint };
}
