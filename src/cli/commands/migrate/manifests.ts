/** The LockedCronJobs of a move, for git. */
import { keyOf } from "../../../api/names.ts";
import type { LockedCronJob } from "../../../api/types.ts";
import { yamlOf } from "../../../client/yaml/write.ts";
import { statesPolicy } from "../../../domain/requests/deploys.ts";
import { doneUntilOf } from "../../../domain/takeover/move.ts";
import { isUnderWay } from "../../../domain/objects/move-mark.ts";
import type { KubeClient } from "../../../kube/index.ts";
import { explain, type ExitCode, type Io } from "../../framework/command.ts";
import { withoutServerFields } from "../convert/kinds.ts";
import { asOther } from "./hand-over.ts";
import { planOf, wayOf, type Wish } from "./plan.ts";
import { referenceIn, referenceTo } from "./reference.ts";
import type { Subject } from "./select.ts";
import { underWay } from "../../../client/advice/move.ts";

export async function printManifests(
  client: KubeClient,
  subjects: readonly Subject[],
  wish: Wish,
  io: Io,
): Promise<ExitCode> {
  let code: ExitCode = 0;
  for (const subject of subjects) {
    const { namespace, name } = subject;
    try {
      const steps = await planOf({ client, namespace, name, io }, subject, wish);
      const manifest = manifestOf(subject, wish, io.now());
      await io.out(`---\n${yamlOf(manifest)}`);
      for (const { retries } of steps) {
        if (retries !== undefined && retries.isInManifest !== true)
          io.error(`${keyOf(namespace, name)}: ${retries.text}\n`);
      }
    } catch (error) {
      io.error(`${keyOf(namespace, name)}: ${explain(error)}\n`);
      code = 1;
    }
  }
  return code;
}

function manifestOf(subject: Subject, wish: Wish, now: number): object {
  const { cronJob, locked } = subject;
  if (locked !== undefined && isUnderWay(locked)) throw new Error(underWay(locked));
  if (locked !== undefined && referenceIn(locked) !== undefined) {
    return withoutServerFields({ ...locked, spec: { ...locked.spec, ...unwritten(locked) } });
  }
  const hasMoved = locked !== undefined && doneUntilOf(locked) > 0;
  if (hasMoved || cronJob === undefined) return withoutServerFields({ ...locked });
  return wayOf(subject, wish) === "reference" ? referenceTo(cronJob) : asOther(cronJob, now).object;
}

/** What a reference may have stored although its author has not written it. In a manifest, that Forbid would begin to hold. */
function unwritten(locked: LockedCronJob): object {
  const isDefault = locked.spec.concurrencyPolicy === "Forbid" && !statesPolicy(locked);
  return {
    successfulJobsHistoryLimit: undefined,
    failedJobsHistoryLimit: undefined,
    ...(isDefault && { concurrencyPolicy: undefined }),
  };
}
