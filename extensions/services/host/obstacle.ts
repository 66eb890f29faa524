/** Why the applications of a trial were not tested. Decisions use the fields, and never the message's words. */
export interface Obstacle {
  readonly message: string;
  /** The first instance that it is about, if any. */
  readonly instance?: string | undefined;
  /** One entry for each reason that the message gives. */
  readonly kinds: readonly ObstacleKind[];
}

export type ObstacleKind = "missing-neighbor" | "no-requests" | "no-work" | "other";

export function obstacleOf(
  message: string,
  instance?: string,
  kind: ObstacleKind = "other",
): Obstacle {
  return { message, instance, kinds: [kind] };
}
