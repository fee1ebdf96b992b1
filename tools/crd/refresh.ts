/** `make kubernetes-schema`, first half: writes the files that are cut from the schemas of the pinned Kubernetes. */
import { exitWith, UsageError } from "../cluster/errors.ts";
import { CONTROL_PLANE_TOOLS, ensurePinned } from "../cluster/tools.ts";
import { generate } from "../generated.ts";
import { fetchPublished, filesOf } from "./published.ts";

async function refresh(): Promise<void> {
  const other = process.env["LOCKEDCRON_KUBERNETES"];
  if (other) {
    throw new UsageError(
      `LOCKEDCRON_KUBERNETES=${other}: the schemas are those of the version in tools/cluster/tools/kubernetes, so unset it`,
    );
  }
  await ensurePinned(CONTROL_PLANE_TOOLS, console.log);
  const published = await fetchPublished();
  console.log(`schemas of Kubernetes ${published.version}`);
  generate(filesOf(published), false);
}

await refresh().catch(exitWith);
