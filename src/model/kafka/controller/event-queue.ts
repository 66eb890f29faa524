/**
 * The controller's event queue, processed by a single flow [CTL-1], [CTL-2].
 *
 * An event may wait for ZooKeeper indefinitely. The next one starts only when it has finished.
 */
import { Completion, type Flow } from "../../../sim/index.ts";

export interface ControllerEvent {
  readonly name: string;
  /** Returns undefined if the event completed synchronously. */
  run(): Flow<void> | undefined;
  /** Called if the queue is cleared before the event runs. */
  preempt?(): void;
}

export class ControllerEventQueue {
  #events: ControllerEvent[] = [];
  #arrival: Completion<void> | null = null;

  put(event: ControllerEvent): void {
    this.#events.push(event);
    this.#arrival?.resolve();
    this.#arrival = null;
  }

  /** Drops all waiting events and queues `event`. */
  clearAndPut(event: ControllerEvent): void {
    const dropped = this.#events;
    this.#events = [];
    this.put(event);
    for (const old of dropped) old.preempt?.();
  }

  /** Runs forever. */
  *process(): Flow<void> {
    for (;;) {
      const event = this.#events.shift();
      if (event !== undefined) {
        const work = event.run();
        if (work !== undefined) yield* work;
        continue;
      }
      const arrival = new Completion<void>();
      this.#arrival = arrival;
      yield* arrival.wait();
    }
  }
}
