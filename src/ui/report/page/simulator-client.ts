/** The page's interface to its embedded simulator. */

import type { Difference } from "../../../analysis/replay/verify.ts";
import { connectWorker, type Port } from "../../shared/worker-port.ts";
import type { RecordedWindow, Recording } from "../recording/format.ts";
import { DEFAULT_WINDOW } from "../recording/window-limits.ts";
import type { SimulationInput, SimulationRequest, SimulationResponse } from "./simulator.ts";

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

/** Runs and records a trial. Errors have a message that can be shown to the user. */
export async function simulate(input: SimulationInput): Promise<Recording> {
  const response = await simulator.ask({ ask: "record", input });
  return "recording" in response ? response.recording : failed(response);
}

/** Records the messages around a given time. */
export async function simulateWindow(input: SimulationInput, at: number): Promise<RecordedWindow> {
  const limits = { ...DEFAULT_WINDOW, focus: at };
  const focus = { at, description: "the cursor" };
  const response = await simulator.ask({ ask: "window", input, limits, focus });
  return "recording" in response ? response.recording.window : failed(response);
}

/** Returns the first event at which two trials differ, or null if they are identical. */
export async function firstDifference(
  input: SimulationInput,
  other: SimulationInput,
): Promise<Difference | null> {
  const response = await simulator.ask({ ask: "compare", input, other });
  return "difference" in response ? response.difference : failed(response);
}
