import { BaseSequencer, type TestSpecification } from "vitest/node";

/** These take longest. Vitest begins with the largest files until it knows how long each took: in a fresh clone it never does. */
const FIRST = [
  "takeover/",
  "conformance/",
  "chaos/",
  "e2e/docs",
  "e2e/upgrade-releases",
  "e2e/",
  "run-locks/",
  "kube/reflector",
  "restore/",
  "upgrade/",
  "release/",
  "simulation/",
  "controller/model/",
];

export default class WaitingFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification): number => {
      const rank = FIRST.findIndex((folder) => moduleId.includes(folder));
      return rank === -1 ? FIRST.length : rank;
    };
    return (await super.sort(files)).toSorted((one, other) => rankOf(one) - rankOf(other));
  }
}
