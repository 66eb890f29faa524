/** The description and source of each goal. */

export interface GoalDescription {
  /** The situation, in one sentence. */
  readonly description: string;
  /** The rule or claim that the situation exercises. */
  readonly source: string;
}

export const GOALS = {
  "leader changed": {
    description: "A partition's leader changed.",
    source: "[CTL-41]",
  },
  "preferred leader elected": {
    description: "Leadership moved to the first assigned replica.",
    source: "[CTL-41]",
  },
  "unclean election": {
    description: "A replica outside the ISR was elected.",
    source: "[CTL-42], C-8",
  },
  "partition went offline": {
    description: "A partition had no leader.",
    source: "[CTL-50]",
  },
  "offline partition came back": {
    description: "A leaderless partition got a leader.",
    source: "[CTL-62]",
  },
  "leader epoch raised under the same leader": {
    description: "The leader epoch increased because a follower went offline.",
    source: "[CTL-50], C-28",
  },
  "ISR shrank": {
    description: "A replica left the ISR.",
    source: "[REP-52]",
  },
  "ISR shrank to one": {
    description: "The ISR shrank to a single replica: the last one standing.",
    source: "[CTL-51], C-9",
  },
  "ISR expanded": {
    description: "A leader added a replica to the ISR.",
    source: "[REP-53]",
  },
  "ISR proposed on an old partition epoch": {
    description: "A leader proposed an ISR while a newer state was already committed.",
    source: "[ISR-3]",
  },
  "committed record lost": {
    description: "A leader took over without a committed record.",
    source: "C-1, C-8, C-9",
  },
  "high watermark of a new leader was behind": {
    description: "A new leader started with a lower high watermark than its predecessor.",
    source: "C-21, [REP-70]",
  },
  "new leader had an uncommitted tail": {
    description: "A new leader had records that were not committed yet.",
    source: "[REP-21]",
  },
  "follower truncated": {
    description: "A follower truncated its log.",
    source: "[REP-87]",
  },
  "follower started over": {
    description: "A follower deleted its whole log and restarted at the leader's log start offset.",
    source: "[REP-88]",
  },
  "log recovery dropped batches": {
    description: "Log recovery found damaged batches and dropped them.",
    source: "[LOG-30]",
  },
  "broker came back with less": {
    description: "A broker restarted with a shorter log than before.",
    source: "[LOG-31]",
  },
  "zombie leader appended": {
    description: "A deposed leader appended records.",
    source: "[REP-121], C-19",
  },
  "zombie leader served a read": {
    description: "A deposed leader served a consumer.",
    source: "[REP-122], C-20",
  },
  "follower's high watermark went down": {
    description: "A follower adopted a new leader's lower high watermark.",
    source: "[REP-82], C-21",
  },
  "retention deleted records": {
    description: "A log start offset advanced.",
    source: "[LOG-40], C-45",
  },
  "produce refused with NOT_ENOUGH_REPLICAS": {
    description: "A produce request was rejected because the ISR was too small.",
    source: "[REP-32]",
  },
  "produce answered NOT_ENOUGH_REPLICAS_AFTER_APPEND": {
    description: "The ISR became too small after the append.",
    source: "[REP-34], C-15",
  },
  "produce timed out at the broker": {
    description: "Records were appended but not committed before the request timed out.",
    source: "[REP-34], C-14",
  },
  "duplicate suppressed": {
    description: "A leader recognized a retry of a batch that it already had.",
    source: "[PID-2], C-38",
  },
  "controller moved": {
    description: "Another broker became controller.",
    source: "[CTL-3]",
  },
  "controller resigned": {
    description: "A controller learned that it had been deposed.",
    source: "[CTL-6]",
  },
  "session expired": {
    description: "A broker's session expired.",
    source: "[SES-3]",
  },
  "session expired without process death": {
    description: "A broker kept running after its session expired.",
    source: "[REP-120], C-30",
  },
  "broker registered again": {
    description: "A broker registered a second time.",
    source: "[CTL-61]",
  },
  "broker restarted after a crash": {
    description: "A broker started without a clean shutdown marker.",
    source: "[LOG-30]",
  },
  "broker restarted in good order": {
    description: "A broker started after a graceful shutdown.",
    source: "[LOG-26]",
  },
  "ZooKeeper leader changed": {
    description: "The ZooKeeper ensemble elected a different leader.",
    source: "[FLE-4]",
  },
  "ZooKeeper follower was truncated (TRUNC)": {
    description: "A ZooKeeper server truncated uncommitted proposals.",
    source: "[ZAB-21]",
  },
  "ZooKeeper follower took a snapshot (SNAP)": {
    description:
      "A ZooKeeper server had fallen behind or diverged, and received the leader's snapshot.",
    source: "[ZAB-21]",
  },
  "compaction removed a superseded record": {
    description: "A replica removed a record because a later one had the same key.",
    source: "[LOG-51], C-44",
  },
  "follower copied a compacted log": {
    description: "A follower replicated batches that its leader had already compacted.",
    source: "[LOG-15], [LOG-55]",
  },
  "record sent again": {
    description: "A producer sent a record more than once.",
    source: "[PRD-11], C-37",
  },
  "send failed for certain": {
    description: "A send failed definitely, so the record is in no log.",
    source: "C-14",
  },
  "send ended with unknown outcome": {
    description: "A producer gave up without knowing whether the record is in the log.",
    source: "C-14",
  },
  "producer raised its epoch": {
    description: "A producer bumped its epoch and restarted its sequence numbers.",
    source: "[PRD-13], C-38",
  },
  "consumer noticed a truncation": {
    description: "A consumer detected that records it had read were truncated.",
    source: "[CON-5], C-46",
  },
  "power failure lost unsynced data": {
    description: "A machine lost power with unsynced data.",
    source: "[MOD-2]",
  },
  "power failure tore a write": {
    description: "The last write before a power failure was torn.",
    source: "[LOG-30]",
  },
  "reassignment completed": {
    description: "The new replicas caught up, and the old ones were removed.",
    source: "[CTL-84], C-34",
  },
  "reassignment cancelled": {
    description: "An ongoing reassignment was canceled.",
    source: "[CTL-82]",
  },
  "reassignment got another target": {
    description: "An ongoing reassignment was replaced by another.",
    source: "[CTL-80]",
  },
  "replica added by a reassignment": {
    description: "A reassignment increased a partition's replica count.",
    source: "[CTL-80, CTL-85]",
  },
  "replica removed by a reassignment": {
    description: "A reassignment reduced a partition's replica count.",
    source: "[CTL-84]",
  },
  "leader moved to the target of a reassignment": {
    description: "The leader was not among the target replicas, and another took over.",
    source: "[CTL-41, CTL-84]",
  },
  "controller moved during a reassignment": {
    description: "A new controller had to complete its predecessor's reassignment.",
    source: "[CTL-86]",
  },
  "added replica failed during its reassignment": {
    description: "A broker died while a reassignment was waiting for it.",
    source: "[CTL-83]",
  },
  "topic deletion waited for a broker": {
    description: "A topic's deletion was blocked because one of its replicas was down.",
    source: "[CTL-75]",
  },
  "deleted topic was created again": {
    description: "A topic was recreated with the same name and a new ID.",
    source: "[CTL-76], C-28",
  },
  "partitions added under load": {
    description: "A topic that held records got more partitions.",
    source: "[CTL-72]",
  },
  "preferred election refused": {
    description:
      "A preferred election was requested while the preferred leader was down or out of sync.",
    source: "[CTL-90]",
  },
  "unclean election on request": {
    description: "An operator forced an unclean election.",
    source: "[CTL-42], C-8",
  },
  "broker came back with other settings": {
    description:
      "A broker restarted with the same disk but a different version or configuration, as in a rolling upgrade.",
    source: "KIP-497",
  },
  "leader moved by a controlled shutdown": {
    description: "A broker handed over its leaderships while shutting down.",
    source: "[CTL-96]",
  },
  "controlled shutdown left leaders behind": {
    description:
      "A broker that was shutting down led partitions that no other replica could take over.",
    source: "[CTL-96]",
  },
  "topic settings changed at run time": {
    description: "Brokers applied a change to a topic's configuration.",
    source: "[ZK-42]",
  },
  "min.insync.replicas raised above the ISR": {
    description: "A new min.insync.replicas value exceeded the size of the current ISR.",
    source: "[REP-32]",
  },
  "leader wrote its ISR itself": {
    description: "A leader wrote its ISR directly to ZooKeeper, as before AlterPartition.",
    source: "[ISR-10]",
  },
  "last replica of the ISR failed": {
    description:
      "The last ISR member failed. It stayed in the ISR, and the partition had no leader.",
    source: "[CTL-51], C-9",
  },
  "last replica of the ISR was elected again": {
    description: "The last ISR member returned and was reelected.",
    source: "[CTL-62], C-9",
  },
  "retention passed a follower": {
    description: "Retention deleted records that an assigned replica had not yet replicated.",
    source: "[REP-88], C-45",
  },
  "retention passed a consumer": {
    description: "A consumer's position was deleted, so it was reset to a later offset.",
    source: "[CON-4], C-45",
  },
  "records were deleted that a follower lacked": {
    description: "DeleteRecords deleted records that an assigned replica had not yet replicated.",
    source: "[LOG-45, REP-111]",
  },
  "broker came back with an empty log": {
    description: "A broker's disk was lost or replaced.",
    source: "[LOG-33]",
  },
  "leader lost one of its log directories": {
    description:
      "A broker that leads partitions lost a log directory and continued with the others.",
    source: "[CTL-38]",
  },
  "broker lost its last log directory": {
    description: "A broker halted because none of its directories could be written.",
    source: "[CTL-38]",
  },
  "follower gave up a partition": {
    description: "A follower stopped fetching a partition until its next leadership update.",
    source: "[REP-83, LOG-15]",
  },
  "key went to another partition": {
    description: "A key was mapped to a different partition after partitions were added.",
    source: "C-41, [PRD-20]",
  },
  "another broker took a group over": {
    description: "A new coordinator loaded a group and its offsets from the log.",
    source: "[GRP-60], C-51",
  },
  "member's session expired": {
    description: "A member sent no heartbeat for session.timeout.ms.",
    source: "[GRP-46], C-54",
  },
  "rebalance went on without a member": {
    description: "A member did not rejoin in time and was removed from its group.",
    source: "[GRP-37]",
  },
  "static member took its place again": {
    description: "A static member restarted and kept its partitions.",
    source: "[GRP-33], C-52",
  },
  "static member caused a rebalance": {
    description:
      "A static member was down for too long, or returned with a different subscription.",
    source: "[GRP-33], C-52",
  },
  "commit of a former member refused": {
    description: "A commit from a stale generation was rejected.",
    source: "[GRP-50], C-48",
  },
  "former owner went on processing": {
    description: "A consumer processed records of a partition that another one had taken over.",
    source: "[GRP-84], C-48",
  },
  "partition given up and taken back": {
    description: "A rebalance revoked a partition and then assigned it to the same member.",
    source: "[GRP-80], C-53",
  },
} as const satisfies Record<string, GoalDescription>;

export type GoalName = keyof typeof GOALS;
