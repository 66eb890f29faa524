/** Talks to the simulator that the report carries. */

import type { Difference } from "../../../trial/verify.ts";
import { connectWorker, type Port } from "../../shared/worker-port.ts";
import type { RecordedWindow, Recording } from "../recording/format.ts";
import { DEFAULT_WINDOW } from "../recording/window-limits.ts";
import type { SimulationAnswer, SimulationInput, SimulationRequest } from "./simulator.ts";

type Asked<T> = T extends unknown ? Omit<T, "id"> : never;

class Simulator {
  readonly #waiting = new Map<number, (answer: SimulationAnswer) => void>();
  #port: Promise<Port<SimulationRequest>> | null = null;
  #asked = 0;

  async ask(request: Asked<SimulationRequest>): Promise<SimulationAnswer> {
    this.#port ??= this.#connect();
    const port = await this.#port;
    const id = ++this.#asked;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      port.post({ ...request, id } as SimulationRequest);
    });
  }

  async #connect(): Promise<Port<SimulationRequest>> {
    const hear = (answer: SimulationAnswer) => {
      this.#waiting.get(answer.id)?.(answer);
      this.#waiting.delete(answer.id);
    };
    const port = await connectWorker<SimulationRequest, SimulationAnswer>("simulator", hear);
    if (port === null) throw new Error("this report carries no simulator");
    return port;
  }
}

const simulator = new Simulator();

function failed(answer: SimulationAnswer): never {
  throw new Error("error" in answer ? answer.error : "the simulator gave another answer");
}

/** Runs a trial and records it. Throws an Error with words for people. */
export async function simulate(input: SimulationInput): Promise<Recording> {
  const answer = await simulator.ask({ ask: "record", input });
  return "recording" in answer ? answer.recording : failed(answer);
}

/** The messages around a moment. */
export async function simulateWindow(input: SimulationInput, at: number): Promise<RecordedWindow> {
  const limits = { ...DEFAULT_WINDOW, focus: at };
  const focus = { at, description: "the cursor" };
  const answer = await simulator.ask({ ask: "window", input, limits, focus });
  return "recording" in answer ? answer.recording.window : failed(answer);
}

/** The first event at which two trials differ; null: they are the same to the last. */
export async function firstDifference(
  input: SimulationInput,
  other: SimulationInput,
): Promise<Difference | null> {
  const answer = await simulator.ask({ ask: "compare", input, other });
  return "difference" in answer ? answer.difference : failed(answer);
}
