/** `make image`: builds the operator's image, says where it is, and gives it to a test cluster if asked. */
import { parseArgs } from "node:util";
import { readFile } from "node:fs/promises";
import { join } from "node:path";
import { commitOf } from "../../src/version.ts";
import { ROOT } from "../ci/command.ts";
import { LOCAL_IMAGE } from "../package/addresses.ts";
import { openCluster } from "../cluster/cluster.ts";
import { exitWith } from "../cluster/errors.ts";
import { linkBinaries } from "../cluster/lifecycle.ts";
import { ensureTools } from "../cluster/tools.ts";
import { buildImage } from "./build.ts";
import { partsOf } from "./name.ts";
import { REDIS_IMAGE, standIn } from "./stand-ins.ts";

const { values } = parseArgs({
  options: {
    name: { type: "string" },
    stages: { type: "string", default: "all" },
    into: { type: "string" },
  },
});
const { stages } = values;
if (stages !== "offline" && stages !== "all") {
  console.error(
    `--stages ${stages}: write offline (the bundle is made here) or all (npm ci inside)`,
  );
  process.exit(2);
}
const { version } = JSON.parse(await readFile(join(ROOT, "package.json"), "utf8")) as {
  version: string;
};
const { registry, repository, tag } = partsOf(values.name ?? `${LOCAL_IMAGE}:${version}`);
const name = `${registry}/${repository}:${tag}`;
const file = await buildImage({
  name,
  stages,
  version,
  revision: commitOf(ROOT),
  log: console.error,
}).catch(exitWith);
console.log(`${name}: ${file}`);
if (values.into !== undefined) {
  const cluster = await openCluster(values.into, "nodes");
  for (const image of [file, await standIn("valkey", REDIS_IMAGE)]) await cluster.loadImage(image);
  const { helm } = await ensureTools(["helm"], console.error);
  await linkBinaries(cluster.dir, [helm]);
  console.log(`The nodes of cluster ${values.into} have it, and Redis. To install the chart there:
  export KUBECONFIG=${cluster.kubeconfigPath} PATH=${join(cluster.dir, "bin")}:$PATH
  helm upgrade --install lockedcron charts/lockedcron --namespace lockedcron-system --create-namespace \\
    --set-string image.registry=${registry},image.repository=${repository},image.tag=${tag}`);
}
