/** Sends requests to the embedded engine, one at a time and in order. */
import { connectWorker, type Port } from "../../shared/worker-port.ts";
import type { Answer, Ask } from "../engine/tape.ts";

export class Engine {
  readonly #waiting = new Map<number, (answer: Answer) => void>();
  #port: Promise<Port<Ask> | null> | null = null;
  #asked = 0;

  async ask(question: Omit<Ask, "id">): Promise<Answer> {
    this.#port ??= connectWorker<Ask, Answer>("engine", (answer) => {
      this.#waiting.get(answer.id)?.(answer);
      this.#waiting.delete(answer.id);
    });
    const port = await this.#port;
    if (port === null) throw new Error("this page has no embedded engine");
    const id = ++this.#asked;
    return new Promise((resolve) => {
      this.#waiting.set(id, resolve);
      port.post({ ...question, id });
    });
  }
}
