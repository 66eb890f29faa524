/**
 * Triggers for applications. Each fires when one irreversible step is done and the step that
 * belongs with it is not. A crash, a pause or a lost response at that point tests how the
 * application recovers.
 */
import { MILLISECOND, type Micros } from "../../sim/index.ts";
import type { FaultKind } from "../plan.ts";
import { type Moment, moment, ms, nameOf, type Scene } from "./moment.ts";

/** The application's machine. */
interface Done {
  readonly node: number;
}

/** Matches one machine (`service1`) or every instance of an application (`service`). */
const isOf =
  ([name]: readonly string[], scene: Scene) =>
  ({ node }: Done) => {
    const own = nameOf(node, scene);
    return own === name || own.replace(/\d+$/, "") === name;
  };

/** Watches observations from an application's machine, or from a service about its client. */
function watchFacts(kind: string): Moment<Done>["watch"] {
  return ({ world }, come) =>
    world.observers.on(kind, (fact, at) => {
      const { client } = fact as { readonly client?: string };
      const node = client === undefined ? world.node(at) : world.nodeNamed(client);
      // Load generators have no state to lose.
      if (node?.group === "application") come({ node: node.id });
    });
}

const KINDS: readonly FaultKind[] = [
  "kill",
  "fast-restart",
  "power-off",
  "pause",
  "partition",
  "reset",
];

function afterIt(
  words: { readonly fact: string; readonly does: string; readonly description: string },
  danger: { readonly name: string; readonly description: string; readonly within: Micros },
): Moment {
  return moment<Done>({
    watch: watchFacts(words.fact),
    when: {
      form: `app(service1) ${words.does}`,
      description: words.description,
      pattern: new RegExp(`^app\\((.+)\\) ${words.does}$`),
      is: isOf,
    },
    danger: {
      ...danger,
      kinds: KINDS,
      spans: ["blink", "short"],
      applications: true,
      whom: ({ node }, scene) => nameOf(node, scene),
    },
  });
}

/** Less than a millisecond passes between an acknowledgment and the commit that follows it. */
const AT_ONCE = MILLISECOND / 5;

export const APP_ANSWERED = afterIt(
  {
    fact: "ApplicationAcknowledged",
    does: "is answered",
    description:
      "A record that it sent is acknowledged, and the corresponding offset or row is not committed yet",
  },
  {
    name: "app-answered",
    description:
      "an application's record is acknowledged before its next commit: target the application",
    within: AT_ONCE,
  },
);

export const APP_COMMITS = afterIt(
  {
    fact: "ApplicationCommitted",
    does: "commits",
    description:
      "Its group has committed offsets, so it will not get those records again, processed or not",
  },
  {
    name: "app-commits",
    description: "an application committed offsets and may have work left: target the application",
    within: AT_ONCE,
  },
);

export const APP_WRITES = afterIt(
  {
    fact: "ServiceWritten",
    does: "writes a row",
    description:
      "A database has committed its write, and it has neither seen the response nor sent an event",
  },
  {
    name: "app-writes",
    description:
      "an application's rows are committed before its event is sent: target the application",
    within: ms(3),
  },
);

export const APP_CALLS = afterIt(
  {
    fact: "OutsideAsked",
    does: "calls out",
    description:
      "An external service has carried out its request, and it has not received the response",
  },
  {
    name: "app-calls",
    description: "an external service's response is in flight: target the application",
    within: ms(20),
  },
);
