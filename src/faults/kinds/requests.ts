/** The fault that makes a database or a mock respond with errors. */
import { effect, fallingShort } from "../effect.ts";
import { type FieldOf, integer, text } from "./fields.ts";
import { nodeFault, UNTIL_HEAL } from "./kind.ts";

/** A database or mock has received a request that a fault may reject. */
export interface RequestOffered {
  readonly kind: "RequestOffered";
  /** Such as `update stock`. Null for a script, which may contain any command. */
  readonly request: string | null;
  /** Makes the server respond with an error, instead of carrying the request out. */
  readonly reject: () => void;
}

export const REJECT_REQUESTS = nodeFault({
  kind: "reject-requests",
  description:
    "A database or an HTTP mock responds to requests with an error, and does not carry them out",
  duration: UNTIL_HEAL,
  fields: {
    request: text(
      "The requests to reject, such as `update stock`, `INCR` or `POST https://pay.example/charges`; all by default",
    ),
    times: {
      ...integer("The maximum number of requests; unlimited by default", {
        least: 1,
        most: 1_000_000_000,
      }),
      fallback: null,
    } as FieldOf<number | null>,
  },
  needsService: true,
  effects: { node: { rejectsRequests: true } },
  sample: (sampler) => ({
    target: sampler.target ?? "internet1",
    duration: sampler.duration("short"),
    request: null,
    times: null,
  }),
  strike({ request, times }, { world, node }) {
    if (node.group !== "service")
      return fallingShort(effect(), "futile", () => `${node.name} is not a database or a mock`);
    let rejected = 0;
    let isOver = false;
    world.observers.onStep<RequestOffered>("RequestOffered", (offered, server) => {
      const isMeant = request === null || offered.request === null || offered.request === request;
      if (isOver || server !== node.id || rejected === times || !isMeant) return;
      rejected++;
      offered.reject();
    });
    const end = (): void => {
      isOver = true;
    };
    return fallingShort(effect(end), "missed", () =>
      rejected > 0 ? null : `${node.name} received no such request`,
    );
  },
});
