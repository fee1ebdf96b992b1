/** The schemas that the API server of the test cluster publishes, and the two committed files that are cut from them. */
import { startCluster, type Flags } from "../cluster/cluster.ts";
import { RunError } from "../cluster/run.ts";
import { onlyMerges, renderKinds, SCHEMA, type Definitions } from "../kustomize/schema.ts";
import { until } from "../until.ts";
import type { OpenApiDocument } from "./openapi.ts";
import { EXTRACT, renderExtract } from "./source.ts";

export interface Published {
  /** Of the API server, such as `v1.36.3`. */
  readonly version: string;
  /** The OpenAPI v3 document of batch/v1. */
  readonly batch: OpenApiDocument;
  /** All kinds, from the OpenAPI v2 document, whose form Kustomize reads. */
  readonly definitions: Definitions;
}

/**
 * Kustomize must know the kinds of any cluster, so all APIs are on. Enums are off: with them, the CRD would refuse a value that a
 * newer Kubernetes adds.
 */
const ALL_APIS: Flags = {
  "runtime-config": "api/all=true",
  "feature-gates": "AllAlpha=true,AllBeta=true,OpenAPIEnums=false",
};

/** Starts a control plane of its own, because the shared one has other flags, and CRDs among its kinds. */
export async function fetchPublished(): Promise<Published> {
  await using cluster = await startCluster({
    mode: "control-plane",
    flags: { apiServer: ALL_APIS },
  });
  const get = async <T>(path: string): Promise<T> => {
    // The API server puts its documents together in the background, and can be ready before.
    const look = (): Promise<string | undefined> =>
      cluster.kubectl(["get", "--raw", path]).catch(unlessNotFound);
    return JSON.parse(await until(`the API server has ${path}`, look)) as T;
  };
  return {
    version: (await get<{ gitVersion: string }>("/version")).gitVersion,
    batch: await get<OpenApiDocument>("/openapi/v3/apis/batch/v1"),
    definitions: (await get<{ definitions: Definitions }>("/openapi/v2")).definitions,
  };
}

function unlessNotFound(error: unknown): undefined {
  if (error instanceof RunError && error.stderr.includes("(NotFound)")) return undefined;
  throw error;
}

/** The path and the text of each file. */
export function filesOf({ version, batch, definitions }: Published): Record<string, string> {
  return {
    [EXTRACT]: renderExtract(batch, version),
    [SCHEMA]: renderKinds(onlyMerges(definitions)),
  };
}
