/** Wrong data of ZooKeeper servers. See `wrong-data.ts`. */
import { closeSession, create, ScriptedEnsemble } from "./scripted-ensemble.ts";

function ensembleCase(checks, flaw, play) {
  return {
    checks,
    flaw,
    scenario: { kafka: "3.9", cluster: { zookeeper: 3 } },
    play(kafka, isWrong) {
      const ensemble = new ScriptedEnsemble(kafka);
      ensemble.commit(create("/first"));
      play(ensemble, ensemble.servers, isWrong);
    },
  };
}

export const ENSEMBLE_CASES = [
  ensembleCase(
    ["ZabTotalOrder", "ZabPrefixConsistency"],
    "a follower skips a transaction",
    (ensemble, [a, b, c], isWrong) => {
      ensemble.commit(create("/second"), isWrong ? [a, b] : [a, b, c]);
      ensemble.commit(create("/third"));
    },
  ),
  ensembleCase(
    ["ZabPrefixConsistency"],
    "a follower logs other data under the same zxid",
    (ensemble, [a, b, c], isWrong) => {
      ensemble.commit(create("/second", "x"), [a, b]);
      ensemble.log(c, create("/second", isWrong ? "y" : "x"));
      ensemble.apply(c);
    },
  ),
  ensembleCase(
    ["ZabServersAgree"],
    "a follower has the right log and another tree",
    (ensemble, [, b], isWrong) => ensemble.apply(b, Number(isWrong)),
  ),
  ensembleCase(
    ["ZabCommittedLogDurability"],
    "the leader applies what only it has logged",
    (ensemble, [a, b], isWrong) => ensemble.commit(create("/second"), isWrong ? [a] : [a, b]),
  ),
  ensembleCase(
    ["ZabCommittedLogDurability"],
    "a follower truncates a committed transaction",
    (ensemble, [, b], isWrong) => {
      if (isWrong) ensemble.emptyLog(b);
      b.turn("peer LOOKING ELECTION 0 0");
    },
  ),
  ensembleCase(
    ["ZabLeaderLogCompleteness"],
    "a lagging server leads",
    (ensemble, [a, b, c], isWrong) => {
      ensemble.commit(create("/second"), [a, b]);
      ensemble.lead(isWrong ? c : b, 2);
    },
  ),
  ensembleCase(
    ["ZabSingleLeaderPerEpoch"],
    "two servers lead one epoch",
    (ensemble, [, b], isWrong) => ensemble.lead(b, isWrong ? 1 : 2),
  ),
  ensembleCase(
    ["EphemeralLifetime"],
    "a session ends with an empty list of ephemerals",
    (ensemble, _, isWrong) => {
      ensemble.commit(create("/owned", "", true));
      ensemble.commit(closeSession(isWrong ? [] : undefined));
    },
  ),
];
