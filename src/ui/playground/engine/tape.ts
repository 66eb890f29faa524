/** What the engine tells the page: plain data about one universe, in order of time. */

/** Microseconds since the scene was ready, -1: when the act before has ended; then a command of a story. */
export type Action = readonly [at: number, command: string];

/** The commands that make a universe before its time begins; the first one is `cluster`. */
export type Scene = readonly string[];

export type Life = "up" | "paused" | "down";

/** A record in a log: offset, the word that `send` takes, the leader epoch in which it was written. */
export type Entry = readonly [offset: number, word: string, epoch: number];

/** What one broker has of a partition, and takes itself for. */
export interface Replica {
  readonly broker: number;
  readonly role: "none" | "leader" | "follower";
  /** Whom it follows; -1 for nobody. */
  readonly leader: number;
  readonly epoch: number;
  /** As a leader: the ISR that it knows to be committed. */
  readonly isr: readonly number[];
  readonly start: number;
  readonly end: number;
  readonly highWatermark: number;
  /** The last ones. */
  readonly log: readonly Entry[];
}

export interface Partition {
  readonly topic: string;
  readonly partition: number;
  /** As decided: -1 while nobody leads. */
  readonly leader: number;
  readonly epoch: number;
  readonly isr: readonly number[];
  readonly replicas: readonly Replica[];
}

export interface Member {
  readonly name: string;
  /** `orders-0` */
  readonly partitions: readonly string[];
}

export interface Group {
  readonly name: string;
  readonly rebalances: boolean;
  readonly members: readonly Member[];
  /** The next offset to read, by partition. */
  readonly committed: { readonly [partition: string]: number };
}

/** An application: a member of a group reads by itself. */
export interface Client {
  readonly type: string;
  readonly group: string | null;
}

/** The cluster at one moment. */
export interface Frame {
  readonly t: number;
  /** `b1` with ZooKeeper, `ctl1` with KRaft. */
  readonly controller: string | null;
  /** Brokers that the controller counts as alive. */
  readonly registered: readonly number[];
  /** Of every machine, by name. */
  readonly lives: { readonly [machine: string]: Life };
  readonly clients: { readonly [name: string]: Client };
  /** Machines whose links somebody cut. */
  readonly cut: readonly string[];
  readonly partitions: readonly Partition[];
  readonly groups: readonly Group[];
}

export type FlightKind =
  | "produce"
  | "data"
  | "fetch"
  | "mark"
  | "ok"
  | "error"
  | "control"
  | "group";

/** A message worth to be drawn. */
export interface Flight {
  readonly id: number;
  readonly from: string;
  readonly to: string;
  readonly sent: number;
  /** null: under way, or lost. */
  readonly arrived: number | null;
  readonly kind: FlightKind;
  /** A name in the texts, or the records themselves. */
  readonly description: string;
  readonly value: string;
}

/** A thing that happened, in the order of its fields' names. */
export type News = { readonly t: number } & (
  | {
      readonly kind: "sent";
      readonly word: string;
      readonly attempt: number;
      /** `orders-0`; empty before the producer knows where to. */
      readonly partition: string;
    }
  | {
      readonly kind: "acknowledged";
      readonly word: string;
      readonly partition: number;
      readonly offset: number;
      readonly acks: number;
    }
  | { readonly kind: "failed"; readonly word: string; readonly code: string }
  | {
      readonly kind: "processed";
      readonly member: string;
      readonly partition: string;
      readonly offset: number;
      readonly word: string;
    }
  | { readonly kind: "node"; readonly node: string; readonly life: Life }
  | {
      readonly kind: "leads";
      readonly broker: number;
      readonly partition: string;
      readonly epoch: number;
    }
  | { readonly kind: "isr"; readonly partition: string; readonly isr: readonly number[] }
  | { readonly kind: "fenced" | "unfenced"; readonly broker: number }
  | { readonly kind: "controller"; readonly node: string }
  | {
      readonly kind: "truncated" | "expired" | "compacted";
      readonly broker: number;
      readonly partition: string;
      readonly records: number;
    }
  | { readonly kind: "rebalance"; readonly group: string; readonly reason: string }
  | { readonly kind: "assigned"; readonly group: string }
  | { readonly kind: "printed"; readonly command: string; readonly lines: readonly string[] }
);

export type NewsKind = News["kind"];

/** What is new since the last answer; `arrivals` complete flights that were told before. */
export interface Reel {
  readonly now: number;
  readonly frames: readonly Frame[];
  readonly flights: readonly Flight[];
  readonly arrivals: readonly (readonly [id: number, at: number])[];
  readonly news: readonly News[];
}

export interface Ask {
  readonly id: number;
  /** Universes are kept side by side, by number. */
  readonly lane: number;
  readonly scene: Scene;
  readonly actions: readonly Action[];
  /** How far to run at most. */
  readonly until: number;
  /** No further than what happens next, with what follows from it at once. */
  readonly next: boolean;
  /** How much of this universe the page has; 0: nothing. */
  readonly known: number;
}

export interface Answer {
  readonly id: number;
  /** The reel begins anew. */
  readonly anew: boolean;
  readonly reel: Reel | null;
  /** Length of everything told so far, to be handed back as `known`. */
  readonly reported: number;
  readonly error: string | null;
}
