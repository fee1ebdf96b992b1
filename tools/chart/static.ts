/**
 * deploy/install: the chart with its defaults for people without Helm, as a base for Kustomize. Helm's hooks
 * are left out, and its labels; what stays is what `helm install` would create. The CRDs are files beside it (`make generate`).
 */
import { createHash } from "node:crypto";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parseAllDocuments, stringify } from "yaml";
import { ROOT } from "../ci/command.ts";
import { render, type Helm } from "./helm.ts";

export const STATIC_MANIFEST = join(ROOT, "deploy/install/lockedcron.yaml");
export const STATIC_CRDS = readdirSync(join(ROOT, "crds")).map((file) =>
  join(ROOT, "deploy/install", file),
);

/**
 * No valid name, so nothing is pulled until a kustomization replaces it. Kustomize reads the `name` of an image as a regular expression.
 * So kustomizations that were written for earlier versions, with a dot in place of the colon, replace it too.
 */
export const PLACEHOLDER_IMAGE = "ghcr:io/lockedcron/lockedcron";

const HEAD = `# Generated from charts/lockedcron by \`make manifests\`. Do not edit.
# docs/install.md says how to put your image in: "Install without Helm".
# Other settings: patches in a kustomization of yours, or the chart.
${readFileSync(join(ROOT, "deploy/namespace.yaml"), "utf8").replaceAll(/^#.*\n/gm, "")}`;
interface Manifest {
  kind: string;
  metadata: { name: string; labels?: Record<string, string>; annotations?: Record<string, string> };
  spec?: object;
}

export async function staticManifest(helm: Helm, name = PLACEHOLDER_IMAGE): Promise<string> {
  const [registry, ...path] = name.split("/");
  const image = { registry, repository: path.join("/") };
  const text = await render(helm, { image, crds: { install: false } }, ["--no-hooks"]);
  const manifests = parseAllDocuments(text).map((document) => document.toJS() as Manifest | null);
  const plain = manifests.filter((manifest) => manifest !== null).map(withoutHelm);
  const kept = name === PLACEHOLDER_IMAGE ? plain.map(withReplaceableJob) : plain;
  return [HEAD, ...kept.map((manifest) => stringify(manifest, { lineWidth: 0 }))].join("---\n");
}

/**
 * A Job's template cannot be changed, and its name here cannot depend on the image that a kustomization puts in. So a finished Job
 * deletes itself, and the next `kubectl apply` creates it again, which its commands allow. As a hook, it is no drift for Argo CD.
 */
function withReplaceableJob(manifest: Manifest): Manifest {
  if (manifest.kind !== "Job") return manifest;
  const spec = { ttlSecondsAfterFinished: 120, ...manifest.spec };
  const hash = createHash("sha256").update(JSON.stringify(spec)).digest("hex").slice(0, 8);
  const name = manifest.metadata.name.replace(/[^-]+$/, hash);
  const annotations = { ...manifest.metadata.annotations, "argocd.argoproj.io/hook": "Sync" };
  return { ...manifest, metadata: { ...manifest.metadata, name, annotations }, spec };
}

function withoutHelm(manifest: Manifest): Manifest {
  const { labels = {}, annotations = {} } = manifest.metadata;
  const { "helm.sh/chart": _chart, ...others } = labels;
  // Means something to Helm alone.
  const { "helm.sh/resource-policy": _policy, ...notes } = annotations;
  const metadata = { ...manifest.metadata, annotations: notes };
  if (Object.keys(notes).length === 0) Reflect.deleteProperty(metadata, "annotations");
  if (Object.keys(others).length > 0) {
    metadata.labels = { ...others, "app.kubernetes.io/managed-by": "kubectl" };
  }
  return { ...manifest, metadata };
}
