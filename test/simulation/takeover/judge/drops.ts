/** Asks of each time that a reference or a copy has dropped whether a person was told. */
import { dropsAreTold } from "../../judge/drops.ts";
import { modelOf } from "../../judge/model.ts";
import type { Rules, Spec, Subject } from "../../judge/seen.ts";
import type { SiteSeen } from "../seen.ts";
import { cronJobIn, type Case, type Found } from "./case.ts";

export function* toldDrops(history: Case): Found {
  const { cronJob, own } = history.plan;
  const policy = own.concurrencyPolicy ?? cronJob.concurrencyPolicy ?? "Allow";
  const { startingDeadlineSeconds: deadlineSeconds } = cronJob;
  const rules: Rules = {
    policy,
    catchUp: policy === "Queue" ? "All" : "Latest",
    onResume: "CatchUp",
    ...(deadlineSeconds !== undefined && { deadlineSeconds }),
  };
  const end = Math.min(history.end, history.uninstalledAt);
  for (const site of history.sites) {
    const seen = { end, subjects: [], faults: site.faults, errors: [] };
    for (const subject of site.subjects) {
      const specs = specsOf(site, subject);
      yield* dropsAreTold(modelOf(seen, { alerts: [], ...subject, rules, specs }));
    }
  }
}

/** One for each schedule that it has had, and for each suspension. */
function specsOf({ scenes }: SiteSeen, { uid }: Subject): Spec[] {
  const versions = scenes.flatMap((scene) => {
    const own = scene.owners.find(({ metadata }) => metadata.uid === uid)?.spec;
    if (own === undefined) return [];
    const { schedule, suspend } =
      (own.cronJobRef ? cronJobIn(scene, own.cronJobRef.name)?.spec : own) ?? {};
    return [{ from: scene.from, schedule, suspended: own.suspend === true || suspend === true }];
  });
  return versions
    .filter(
      ({ schedule, suspended }, i) =>
        schedule !== versions[i - 1]?.schedule || suspended !== versions[i - 1]?.suspended,
    )
    .map(({ from, suspended }) => ({ from, every: 60, suspended }));
}
