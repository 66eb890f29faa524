/**
 * Checks that two protocols make the same decisions by asking both every question in each state.
 * Equal state counts alone could be a coincidence.
 */
import { NOT_NOW, type Protocol } from "./protocol.ts";
import type { State } from "./state.ts";

export interface Disagreement {
  readonly decision: keyof Protocol;
  readonly leader: number;
  /** The follower, or the leader itself if the decision involves no other replica. */
  readonly follower: number;
  readonly answers: readonly [unknown, unknown];
}

export interface Agreement {
  readonly asked: number;
  readonly disagreements: readonly Disagreement[];
}

export function compareDecisions(state: State, a: Protocol, b: Protocol): Agreement {
  const disagreements: Disagreement[] = [];
  let requested = 0;
  const request = (
    decision: keyof Protocol,
    leader: number,
    follower: number,
    query: (protocol: Protocol) => unknown,
  ) => {
    requested++;
    const responses = [query(a), query(b)] as const;
    if (responses[0] !== responses[1])
      disagreements.push({ decision, leader, follower, answers: responses });
  };
  for (let leader = 0; leader < state.replicas; leader++) {
    request("elect", leader, leader, (protocol) => protocol.elect(state, leader));
    const leads = state.presumesLeadership(leader);
    if (leads) {
      request("mayAdvance", leader, leader, (protocol) => protocol.mayAdvance(state, leader));
      request("mayWriteIsr", leader, leader, (protocol) => protocol.mayWriteIsr(state, leader));
    }
    for (let follower = 0; follower < state.replicas; follower++) {
      if (follower === leader) continue;
      for (let epoch = 0; epoch < state.nextEpoch; epoch++) {
        const own = state.leaderEpoch(follower);
        request("isNewer", leader, follower, (protocol) => protocol.isNewer(epoch, own));
        if (epoch <= own || state.requestLeader(epoch) !== leader) continue;
        request("cutWhenFollowing", leader, follower, (protocol) =>
          protocol.cutWhenFollowing(state, leader, follower, epoch),
        );
      }
      if (leads) queryServing(state, leader, follower, request);
    }
  }
  return { asked: requested, disagreements };
}

function queryServing(
  state: State,
  leader: number,
  follower: number,
  request: (
    decision: keyof Protocol,
    leader: number,
    follower: number,
    query: (protocol: Protocol) => unknown,
  ) => void,
): void {
  if (state.logEnd(follower) < state.logEnd(leader)) {
    request("mayFetch", leader, follower, ({ mayFetch }) => mayFetch(state, leader, follower));
  }
  request("cutWhenFetching", leader, follower, ({ cutWhenFetching }) =>
    cutWhenFetching === null ? NOT_NOW : cutWhenFetching(state, leader, follower),
  );
  if ((state.isr(leader) & (1 << follower)) !== 0) {
    request("mayShrink", leader, follower, ({ mayShrink }) => mayShrink(state, leader, follower));
  } else {
    request("mayExpand", leader, follower, ({ mayExpand }) => mayExpand(state, leader, follower));
  }
}
