/** The page's interface to its embedded simulator. */

import type { Difference } from "../../../analysis/replay/verify.ts";
import { connectWorker, type Port } from "../../shared/worker-port.ts";
import type { RecordedWindow, Recording } from "../recording/format.ts";
import { DEFAULT_WINDOW } from "../recording/window-limits.ts";
import { type Changes, noChanges, writeChanges } from "./changes.ts";
import type { Rerun } from "./rerun.ts";
import type { SimulationRequest, SimulationResponse } from "./simulator.ts";

type Asked<T> = T extends unknown ? Omit<T, "id"> : never;

class Simulator {
  readonly #waiting = new Map<number, (response: SimulationResponse) => void>();
  #port: Promise<Port<SimulationRequest>> | null = null;
  #asked = 0;

  async ask(request: Asked<SimulationRequest>): Promise<SimulationResponse> {
    this.#port ??= this.#connect();
    const port = await this.#port;
    const id = ++this.#asked;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      port.post({ ...request, id } as SimulationRequest);
    });
  }

  async #connect(): Promise<Port<SimulationRequest>> {
    const receive = (response: SimulationResponse) => {
      this.#waiting.get(response.id)?.(response);
      this.#waiting.delete(response.id);
    };
    const port = await connectWorker<SimulationRequest, SimulationResponse>("simulator", receive);
    if (port === null) throw new Error("this report contains no simulator");
    return port;
  }
}

const simulator = new Simulator();

function failed(response: SimulationResponse): never {
  throw new Error("error" in response ? response.error : "unexpected response from the simulator");
}

/** Leaves out the bulk of the recording, which the worker does not need. */
function rerunOf(recording: Recording, changes: Changes): Rerun {
  const { trial, faults, summary, question, notes, overrides, source, isShipped, tool } = recording;
  return {
    original: { trial, faults, summary, question, notes, overrides, source, isShipped, tool },
    changes,
  };
}

/** The recorded plan repeats any recording, including that of a rerun. */
function repetitionOf(recording: Recording): Rerun {
  return rerunOf({ ...recording, source: null }, noChanges(recording));
}

/** The latest results, so that Back need not run a trial again. */
const recent = new Map<string, Promise<unknown>>();
const RECENT = 6;

function once<Result>(key: string, compute: () => Promise<Result>): Promise<Result> {
  const result = (recent.get(key) as Promise<Result> | undefined) ?? compute();
  recent.delete(key);
  recent.set(key, result);
  for (const old of [...recent.keys()].slice(0, -RECENT)) recent.delete(old);
  return result;
}

/** Runs and records a trial with changes. Errors have a message that can be shown to the user. */
export function simulate(original: Recording, changes: Changes): Promise<Recording> {
  return once(writeChanges(changes, original).toString(), async () => {
    const response = await simulator.ask({ ask: "record", input: rerunOf(original, changes) });
    return "recording" in response ? response.recording : failed(response);
  });
}

/** Records the messages around a given time. */
export function simulateWindow(recording: Recording, at: number): Promise<RecordedWindow> {
  const { fingerprint } = recording.trial;
  return once(`${fingerprint} ${at}`, async () => {
    const input = repetitionOf(recording);
    const limits = { ...DEFAULT_WINDOW, focus: at };
    const focus = { at, description: "the cursor" };
    const response = await simulator.ask({ ask: "window", input, limits, focus });
    const again = "recording" in response ? response.recording : failed(response);
    if (again.trial.fingerprint === fingerprint) return again.window;
    throw new Error("the page cannot repeat this trial, which needs real Kafka or your own code");
  });
}

/** Returns the first event at which two trials differ, or null if they are identical. */
export async function firstDifference(
  one: Recording,
  other: Recording,
): Promise<Difference | null> {
  const response = await simulator.ask({
    ask: "compare",
    input: repetitionOf(one),
    other: repetitionOf(other),
  });
  return "difference" in response ? response.difference : failed(response);
}
