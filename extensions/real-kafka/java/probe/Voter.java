package kafkatrial.probe;

import kafkatrial.FieldPath;
import kafkatrial.Watch;

/**
 * Reports a KRaft controller's quorum state and the epoch in which it is active. Every transition except
 * a resignation waits for a sync of the quorum-state file, so no state lasts for less than a turn.
 */
final class Voter extends Watch {
  private static final FieldPath CLIENT = new FieldPath("sharedServer.raftManager.client"),
      STATE = new FieldPath("quorum.state"), EPOCH = new FieldPath("epoch"), LEADER = new FieldPath("leaderId"),
      SELF = new FieldPath("localId"), VOTE = new FieldPath("votedKey.value.id"),
      // Before 4.0, a follower forgets its vote.
      FOLLOWERS_VOTE = new FieldPath("votedKey?.value.id"), HIGH_WATERMARK = new FieldPath("highWatermark.value.offset"),
      ACTIVE_SEGMENT = new FieldPath("log.log.localLog.nextOffsetMetadata.segmentBaseOffset"),
      CLAIMED_EPOCH = new FieldPath("controller.curClaimEpoch");

  private final Object server;
  private Object state;
  private String last = "";

  Voter(Object server) { this.server = server; }

  @Override protected void read() {
    Object client = object(server, CLIENT), before = state;
    state = object(client, STATE);
    long segment = number(client, ACTIVE_SEGMENT, 0), claimed = number(server, CLAIMED_EPOCH, -1);
    // The high watermark of the previous state may have moved in this turn.
    if (before != null && before != state) report(before, segment, claimed);
    if (state != null) report(state, segment, claimed);
  }

  private void report(Object state, long segment, long claimed) {
    String type = state.getClass().getName(), role = type.substring(type.lastIndexOf('.') + 1);
    long vote = switch (role) {
      case "LeaderState", "ResignedState" -> -1;
      case "CandidateState" -> number(state, SELF, -1);
      case "FollowerState" -> number(state, FOLLOWERS_VOTE, -1);
      case "UnattachedState", "ProspectiveState" -> number(state, VOTE, -1);
      default -> throw new FieldPath.Missing("the quorum state " + type + " is unknown");
    };
    long leader = role.equals("FollowerState") ? number(state, LEADER, -1) : -1;
    long highWatermark = role.equals("ResignedState") ? -1 : number(state, HIGH_WATERMARK, -1);
    String text = role + " " + number(state, EPOCH, 0) + " " + leader + " " + vote + " " + highWatermark + " " + segment + " " + claimed;
    if (!text.equals(last)) Probe.line("voter").append(text);
    last = text;
  }
}
