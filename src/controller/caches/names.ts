/** What the rules of renames ask about the other names of a namespace: see domain/restore/rename.ts. */
import { keyOf, splitKey, type Key } from "../../api/names.ts";
import { ledgerOf } from "../../domain/decide/types.ts";
import { formerNameOf } from "../../domain/objects/formerly.ts";
import type { Names } from "../../domain/restore/rename.ts";
import type { Mark } from "../../domain/formats/mark.ts";
import type { Jobs, Ledgers, Owners } from "../ports/interfaces.ts";
import { createUsers } from "./users.ts";

export interface NameCache {
  beside(key: Key): Names;
  /** @returns whether its annotation has another name than before */
  ownerChanged(key: Key): boolean;
}

export function createNames(parts: {
  owners: () => Pick<Owners, "cached">;
  ledgers: Pick<Ledgers, "cached">;
  marks: { of(key: Key): Mark | undefined };
  jobs: Pick<Jobs, "cached">;
}): NameCache {
  const { owners, ledgers, marks, jobs } = parts;
  const claimants = createUsers<true>();
  return {
    beside(key) {
      const near = (name: string): Key => keyOf(splitKey(key).namespace, name);
      return {
        job: (name) => owners().cached(near(name)),
        ledger(name) {
          const record = ledgers.cached(near(name));
          return record && ledgerOf({ ledger: record.contents });
        },
        mark: (name) => marks.of(near(name)),
        jobs: (name) => jobs.cached(near(name)),
        claimants: (name) =>
          [...claimants.of(near(name)).keys()].flatMap((one) => owners().cached(one) ?? []),
      };
    },
    ownerChanged(key) {
      const owner = owners().cached(key);
      const name = owner && formerNameOf(owner);
      const named = name === undefined ? [] : [keyOf(splitKey(key).namespace, name)];
      return claimants.set(key, new Map(named.map((one) => [one, true]))).length > 0;
    },
  };
}
