/** The page's interface to its embedded simulator. */

import type { Difference } from "../../../trial/verify.ts";
import { connectWorker, type Port } from "../../shared/worker-port.ts";
import type { RecordedWindow, Recording } from "../recording/format.ts";
import { DEFAULT_WINDOW } from "../recording/window-limits.ts";
import type { SimulationInput, SimulationRequest, SimulationResponse } from "./simulator.ts";

type Asked<T> = T extends unknown ? Omit<T, "id"> : never;

class Simulator {
  readonly #waiting = new Map<number, (answer: SimulationResponse) => void>();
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
    const hear = (answer: SimulationResponse) => {
      this.#waiting.get(answer.id)?.(answer);
      this.#waiting.delete(answer.id);
    };
    const port = await connectWorker<SimulationRequest, SimulationResponse>("simulator", hear);
    if (port === null) throw new Error("this report contains no simulator");
    return port;
  }
}

const simulator = new Simulator();

function failed(answer: SimulationResponse): never {
  throw new Error("error" in answer ? answer.error : "unexpected response from the simulator");
}

/** Runs and records a trial. Errors have a message that can be shown to the user. */
export async function simulate(input: SimulationInput): Promise<Recording> {
  const answer = await simulator.ask({ ask: "record", input });
  return "recording" in answer ? answer.recording : failed(answer);
}

/** Records the messages around a given time. */
export async function simulateWindow(input: SimulationInput, at: number): Promise<RecordedWindow> {
  const limits = { ...DEFAULT_WINDOW, focus: at };
  const focus = { at, description: "the cursor" };
  const answer = await simulator.ask({ ask: "window", input, limits, focus });
  return "recording" in answer ? answer.recording.window : failed(answer);
}

/** Returns the first event at which two trials differ, or null if they are identical. */
export async function firstDifference(
  input: SimulationInput,
  other: SimulationInput,
): Promise<Difference | null> {
  const answer = await simulator.ask({ ask: "compare", input, other });
  return "difference" in answer ? answer.difference : failed(answer);
}
