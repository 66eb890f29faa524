/** The labels on screens that are not terms of their own. `trial explain` defines them. */

type Labels = { readonly [label: string]: string };

const OF_TRIALS: Labels = {
  "your variant":
    "How often each decision that you replaced differed from Kafka, and whether it caused the harm.",
  "your check": "The description of a failed check that you supplied.",
  "your change":
    "With --patch or --base, which of the changed classes, methods and lines of Kafka ran.",
  "server log": "An error that a real broker or controller logged, with the entries before it.",
  logged: "The first unexpected exception in the logs of a failed trial on real Kafka.",
  result: "What happened to the records in a trial that missed a requirement.",
  fails: "The records that a known bug lost. That fails a command, unless you allow known bugs.",
  conditions:
    "The figure of each condition that you gave. For a campaign, it is the worst of any trial.",
  untested: "What your input requires, but the trials did not test. The result cannot be a pass.",
  "to test it": "The change to your input that would let an untested requirement be tested.",
  held: "The guarantees that were checked to the end of the trial, and never failed.",
  "not held": "The guarantees that failed, even if your settings or a known bug explain that.",
  "no effect":
    "The faults that did not delay or break anything, or the settings that are not simulated.",
  notes: "Remarks that cannot change the result.",
  unmet: "The expectations and --fail-on conditions that failed besides a violation.",
  unproven: "The guarantees that the trial did not exercise, or could not check to its end.",
  "known ZooKeeper bug": "The status known-bug, if the bug is in ZooKeeper itself.",
  holds: "The search found no counterexample within the bound that its first sentence gives.",
  unusable: "A file in a folder of failure files could not be replayed.",
  observed: "What the check or the condition saw when it failed.",
  "our model":
    "Only an internal rule of the unmodified model failed. The row says whether any client was harmed.",
  also: "Further findings of the same check.",
  "also failed": "The other checks that failed, often as a consequence of the first.",
  reason: "Why a trial could not be completed or checked.",
  warning:
    "A fact about the cost of a trial, or about this machine. It does not qualify the result.",
  note: "A remark that cannot change the result, such as a setting that Kafka ignores too, or an expected clause that did not occur.",
  cause: "The waiver or known bug that explains the first line, if that is not about records.",
  existing: "What became of the data that topics with a size had when the load started.",
  evidence: "The event in this trial that made the waiver apply.",
  "by design": "The documented Kafka behavior behind a waiver.",
  "known bugs": "The known Kafka bugs that a campaign hit, the most frequent first.",
  failure: "A way in which a campaign's trials failed, with their number and the first of them.",
  "cannot work": "In a campaign, why a cluster could not work as it was configured.",
  "no recovery": "In a campaign, why a cluster did not recover once the faults had ended.",
  file: "The failure file of the first trial that failed in this way.",
  causes:
    "In a campaign over all shipped scenarios, the causes of their harm. --verbose describes each.",
  "still fails": "A stored failure that failed again, although its seed now gives another trial.",
  "not rerun": "A stored failure that the campaign could not repeat.",
  unchanged: "With --with, the figures that were the same under all settings.",
  "possible bug":
    "A known bug of the real Kafka or ZooKeeper release that ran, which violates the same check. The trial does not prove that it was the cause.",
  "bug report": "Where a known Kafka bug is described.",
  "also damaged": "What applications and readers suffered, besides what the first line says.",
  unreadable: "Acknowledged records that the final read did not reach, by cause.",
  unchecked: "Acknowledged records of a trial that ended before it tried to read them back.",
  duplicated: "Records that were stored at more than one offset, by cause.",
  reordered: "Records that were stored or read out of order, by cause.",
  health:
    "How long the cluster had no quorum, no active controller, or partitions that were offline, under min ISR or under-replicated, and how often an ISR shrank. The counts are about your topics. The partitions of internal topics, such as __consumer_offsets, are counted separately in their worst state. It also says how long voters stayed out of their quorum. --verbose has every figure.",
  findings: "The first finding of each check that a waiver covered.",
  lost: "Acknowledged records that were missing at the end. Retention and compaction do not count.",
  steps: "Each step of a migration or an upgrade, with its duration and what the clients noticed.",
  "must edit": "The settings that you have to change for the migration or the upgrade to work.",
  limits:
    "The scope of a pass: what a rollout did not rehearse, and what was not covered or was tolerated in your services. With --why, the partitions to which some reruns were limited.",
  "failed sends":
    "Sends that were not acknowledged. A rejected record was not stored; one with an unknown result may have been.",
  lag: "The most records that a consumer or group had yet to poll, of those acknowledged during the load, and when it was down to 5% of that. This can be less than the lag behind a group's committed offset.",
  "no writes": "A topic's longest outage of writes, in any of its partitions.",
  "no reads":
    "The longest time for which a reader could not get a record that was waiting for it. If writes failed too, there may have been no such record.",
  maxOpen:
    "The most sends that a scenario's producer keeps in flight, if you set it. Records that fall due beyond it are skipped. The Load row counts them, and they are not failed sends.",
  "on purpose":
    "Some shipped scenarios exist to show a loss or an old Kafka bug. Their losses do not fail a campaign.",
  historical:
    "The shipped scenarios that ran as an older Kafka. When no scenario is named, they ignore --kafka and --mode.",
  "behaves like":
    "The older Kafka whose behavior the scenario's feature settings bring back, whatever release it names.",
  "in part": "The checks that were evaluated without some of their rules.",
  "checked in part":
    "A guarantee held as far as the trial could check it. With --verbose, the result says what was left out.",
  assumed:
    "What an audit's files left open, and the usual value that it took. Change one with --set.",
  exposed:
    "The topics and groups that an audit finds broken now, or unable to spare a broker or a rack.",
  "if unsafe": "The harms that an audit finds only with the unsafe reading of unknown values.",
  "better with": "What an audit's recommendation changes in one incident, with the same seeds.",
  "until repair":
    "An outage that lasted as long as its fault, unlike a failover, which ends by itself.",
  price: "What gets worse if you follow an audit's advice.",
  remains: "The losses and lasting outages that an audit's recommendation does not prevent.",
  "not run": "An incident that cannot happen to the audited cluster.",
  zones: "Availability zones, with latency between them. A fault can target one as zone(a).",
  racks:
    "The values of broker.rack, which Kafka uses to spread replicas. A fault can target the brokers of one as rack(a). To hit the quorum and the clients too, see zones.",
  records: "How many records were acknowledged, and what happened to them.",
  available: "The share of the time in which clients could write and read.",
  trials: "The number of trials with each status. The counts add up to the campaign's total.",
  time: "The simulated time of all trials, and the wall-clock time that they took.",
  reran: "Seeds that failed in an earlier campaign. They run first.",
  needs: "The kinds of faults that were left after shrinking a failure.",
  "not seen": "Clauses that a scenario expects, but that occurred in none of its trials.",
  evaluated: "The checks that tested their condition at least once.",
  skipped:
    "Records that a consumer moved past and never processed, by cause. Among the checks, those that were not evaluated, with the reason.",
  goals: "The situations worth testing that were reached.",
  faults: "The faults that the scenario lists. The story shows those that fired.",
  generated: "The settings that the seed chose, under the names that --set accepts.",
  phases: "When each phase ran: boot, chaos, heal, converge and final reads.",
  HTTP: "The HTTP requests that applications received, and the calls that they made.",
  speed: "How many events were simulated, and how fast.",
  tool: "The version and build of kafka-trial. A seed only reproduces a trial on the same build.",
  verified: "With --verify, the trial ran twice, and both runs had identical events.",
  "first run": "With --verify, the first event that differed, as the first run had it.",
  "second run": "With --verify, the first event that differed, as the second run had it.",
  seen: "What each of your applications read, wrote and called.",
  load: "The rate at which the producers' records were due, the rate of acknowledgments if that was lower, and the time from when a record was due until its acknowledgment. It also counts the records that maxOpen skipped.",
  saturated:
    "The networks and disks that were at their limit for two seconds or more, with the total time.",
  disks: "The disk of which the largest share was in use, and how many others filled.",
  operator:
    "The total time of each rolling restart and chain of waits, and the operator's actions that took two seconds or more, or did not end under load, with what they waited for. A reassignment lasts until its partitions have moved.",
  group: "What a consumer group processed, reprocessed and skipped.",
  "read as": "The settings that you gave under another name, with the name that was used.",
  compared:
    "The trials that ran with and without your variant. The table below it has the figures that differ.",
};

const OF_REPLAYS: Labels = {
  replayed: "Whether the replay had the same events as the recording.",
  changed: "The settings or the code that differ from the recording.",
  variations:
    "After a failure has gone, the replay repeats it under other timings, because the bug may only have moved. After a change of settings, a shrunk file may also get a steady load.",
  harm: "What `explain --why` investigates, or how much of it remains after a change.",
  needed: "A fault without which the harm did not occur in any rerun.",
  decided: "The time at which the harm became more likely than luck explains.",
  advice: "Why `explain --why` recommends no change.",
  caveat: "A limit of what the row above it shows.",
  risk: "A cost of a recommended change that this trial may not show.",
  "also tried": "A change that left less of the harm, but cannot be recommended.",
  "no gain": "The settings of the changes that left as much of the harm as there was.",
  "try A": "The command that runs the trial with the best change.",
  finish: "The command that runs the same experiments with a larger budget.",
  enough: "A subset of the faults that does the harm without the others.",
  "also enough": "Another subset of the faults that does the harm without the others.",
  unfinished: "The budget ended before this part of the answer was complete.",
};

const OF_SEARCHES: Labels = {
  searched: "What the exhaustive search covered. With --verbose, also how many states it visited.",
  tried: "The ordinary trials of your whole scenario that `trial explore` ran besides its search.",
  settings: "The topics, settings and release that `trial explore` searched.",
  next: "The command that asks the same question with a further kind or number of faults.",
  "not found": "The harms that the search did not rule out, because it ended at another one.",
  "disks intact": "What the search found with the faults that destroy no data.",
  "power loss": "What the search found if a node can also lose the data that it has not flushed.",
  "lost disk": "What the search found if a broker can also lose its whole disk.",
  timeouts:
    "What the search found if a fault lasts so long that requests time out and batches expire.",
  outages: "Whether your variant can keep clients waiting where Kafka would recover.",
  "fewest faults": "With several answers, how many faults the search needed to do each harm.",
  "Kafka's own":
    "The harm that your variant shares with Kafka. It does not count against the variant.",
  beyond: "The known bugs that do the harm in question, but that this search does not reach.",
  "left out": "What the answer does not cover.",
  search: "With --real, the answer of the search by itself, if real Kafka gave a worse one.",
  "real paths":
    "With --real, how many of the search's paths real Kafka took, and whether it agreed.",
};

export const ROW_LABELS: Labels = { ...OF_TRIALS, ...OF_REPLAYS, ...OF_SEARCHES };
