/**
 * KRaft's striped replica placement [QCT-36]. A partition takes one broker from each rack in turn, and the next
 * partition starts at the next rack. Within a rack, the brokers take turns, and unfenced ones come first.
 */
import type { RandomStream } from "../../../sim/index.ts";
import { groupBy } from "../../../util/group-by.ts";
import type { BrokerImage } from "../metadata/image.ts";

export type UsableBroker = Pick<BrokerImage, "id" | "rack" | "fenced">;

/** The fenced or the unfenced brokers of one rack. */
class Rotation {
  #ids: number[];
  #start: number;
  #turn = 0;
  #taken = 0;

  constructor(brokers: readonly UsableBroker[], random: RandomStream) {
    this.#ids = brokers.map(({ id }) => id).sort((a, b) => a - b);
    this.#start = random.below(brokers.length);
  }

  /**
   * Returns the next broker for the partition that has this turn, if one is left. The start advances only
   * in turns that use the rotation. As in Kafka, if the last of those had the same number in an earlier
   * round, this turn goes on where that one stopped.
   */
  take(turn: number): number | undefined {
    if (turn !== this.#turn) {
      this.#turn = turn;
      this.#taken = 0;
      this.#start++;
    }
    const { length } = this.#ids;
    return this.#taken < length ? this.#ids[(this.#start + this.#taken++) % length] : undefined;
  }

  shuffle(random: RandomStream): void {
    this.#ids = random.shuffle(this.#ids);
  }
}

interface Rack {
  readonly unfenced: Rotation;
  readonly fenced: Rotation;
}

/** Returns the replica lists, or null if there are too few brokers or all are fenced. */
export function placeStriped(
  brokers: readonly UsableBroker[],
  partitions: number,
  replicationFactor: number,
  random: RandomStream,
): number[][] | null {
  const round = brokers.filter(({ fenced }) => !fenced).length;
  if (replicationFactor <= 0 || replicationFactor > brokers.length || round === 0) return null;
  let racks = racksOf(brokers, random);
  const firstRack = random.below(racks.length);
  const lists: number[][] = [];
  for (let partition = 0, turn = 0; partition < partitions; partition++, turn++) {
    if (turn === round && round > 1) {
      racks = random.shuffle(racks);
      for (const { unfenced, fenced } of racks) {
        unfenced.shuffle(random);
        fenced.shuffle(random);
      }
      turn = 0;
    }
    const first = (firstRack + partition) % racks.length;
    const inTurn = [...racks.slice(first), ...racks.slice(0, first)];
    lists.push(stripe(inTurn, turn, replicationFactor));
  }
  return lists;
}

/** Sorts the racks by name. The brokers without a rack count as one, which comes first. */
function racksOf(brokers: readonly UsableBroker[], random: RandomStream): Rack[] {
  return [...groupBy(brokers, ({ rack }) => rack ?? "")]
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([, members]) => {
      const rotationOf = (isFenced: boolean): Rotation =>
        new Rotation(
          members.filter(({ fenced }) => fenced === isFenced),
          random,
        );
      return { unfenced: rotationOf(false), fenced: rotationOf(true) };
    });
}

/** The leader is from the first rack with an unfenced broker. That rack then sits out the first pass. */
function stripe(racks: readonly Rack[], turn: number, replicationFactor: number): number[] {
  let leadersRack = -1;
  let leader: number | undefined;
  while (leader === undefined) leader = (racks[++leadersRack] as Rack).unfenced.take(turn);
  const replicas = [leader];
  for (let index = 0; replicas.length < replicationFactor; index++) {
    if (index === leadersRack) continue;
    const { unfenced, fenced } = racks[index % racks.length] as Rack;
    const follower = unfenced.take(turn) ?? fenced.take(turn);
    if (follower !== undefined) replicas.push(follower);
  }
  return replicas;
}
