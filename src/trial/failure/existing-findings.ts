/** Presents the losses of existing data as findings. Their amounts are in bytes. */
import type { PublicFinding } from "../../checks/finding.ts";
import { causeOf, isLoss } from "../judge/losses.ts";
import { existingDamage, sumOfLosses } from "../outcome/existing-outcome.ts";
import type { FindingsInput, TrialFinding } from "./trial-finding.ts";

export function existingFindings({
  outcome,
  violations,
  outside,
}: FindingsInput): Partial<TrialFinding>[] {
  const { existing: all } = outcome;
  if (all === undefined) return [];
  return all.losses.map((existing) => {
    const { topic, partition, offsets, bytes: amount, at, cause } = existing;
    const ofCause = (finding: PublicFinding): boolean => causeOf(finding).name === cause?.name;
    const isLocal = (finding: PublicFinding): boolean =>
      isLoss(finding) && finding.topic === topic && finding.partition === partition;
    const first = <Found extends PublicFinding>(findings: readonly Found[]): Found | undefined =>
      findings.filter(ofCause).find(isLocal) ?? findings.find(ofCause);
    const waived = first(outside);
    const reported = waived ?? first(violations);
    return {
      ...{ at, topic, partition, offset: offsets[0], amount, existing },
      observed: existingDamage({ existing: { ...all, ...sumOfLosses([existing]) } }),
      ...(cause && { cause }),
      ...(reported && { reported }),
      ...(waived && { waived }),
    };
  });
}
