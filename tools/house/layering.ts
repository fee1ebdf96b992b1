/** A file of the project: its path from the root, with slashes, and its text. */
export interface SourceFile {
  path: string;
  text: string;
}

/**
 * Which layers a layer may import beside itself and `base`. Imports go one way: what is not listed
 * is forbidden. kube, lock and telemetry do not know one another; they take small interfaces that
 * the consumer declares, and the operator wires them.
 */
export const LAYERS: Readonly<Record<string, readonly string[]>> = {
  base: [],
  api: [],
  version: [],
  domain: ["api"],
  kube: ["api", "domain"],
  lock: ["api", "domain"],
  telemetry: ["api", "domain"],
  calendars: ["api", "domain"],
  fleet: ["api", "domain", "kube"],
  upgrade: ["api", "domain", "kube"],
  controller: ["api", "domain", "kube", "lock", "telemetry", "calendars"],
  config: ["api", "domain", "telemetry"],
  // oxfmt-ignore
  operator: ["api", "domain", "kube", "lock", "telemetry", "fleet", "upgrade", "controller", "config"],
  process: ["api", "domain", "telemetry", "config", "operator", "version"],
  client: ["api", "domain", "kube"],
  ui: ["api", "domain", "kube", "client"],
  // oxfmt-ignore
  cli: ["api", "domain", "kube", "lock", "telemetry", "calendars", "fleet", "upgrade", "client", "config", "operator", "process", "version"],
  main: ["process"],
};

/** Packages (and `node:` modules) that a layer may not use; an empty pattern forbids all of them. */
const FORBIDDEN_PACKAGES: Readonly<Record<string, RegExp>> = {
  base: /^/,
  api: /^/,
  domain: /^(?!valibot$)/,
  kube: /^(ioredis|winston|prom-client|node-cron)\b/,
  lock: /^(@kubernetes\/|winston\b|prom-client\b|node-cron\b|undici\b)/,
  telemetry: /^(@kubernetes\/|ioredis\b|node-cron\b|undici\b)/,
  // They run in a browser.
  client: /^(?!(cronstrue|valibot|yaml)$)/,
  ui: /^(node:|undici\b|ws\b|@kubernetes\/)/,
};

const IMPORTS = [
  /^\s*(?:import|export)\b[^;"']*?\bfrom\s*["']([^"']+)["']/gm,
  /^\s*import\s*["']([^"']+)["']/gm,
  /\bimport\s*\(\s*["']([^"']+)["']/g,
];

/** What a file imports, types included: a type is knowledge of another layer, too. */
export function importsOf(text: string): string[] {
  return IMPORTS.flatMap((pattern) => [...text.matchAll(pattern)].map((match) => match[1] ?? ""));
}

/** `src/lock/node/client.ts` → `lock`, `src/main.ts` → `main`; undefined outside of src. */
function layerOf(path: string): string | undefined {
  return /^src\/([^/]+?)(?:\.tsx?$|\/)/.exec(path)?.[1];
}

/** `../api/names.ts` seen from `src/domain/job/job.ts` → `src/api/names.ts`. */
export function resolve(from: string, specifier: string): string {
  return new URL(specifier, `file:///${from}`).pathname.slice(1);
}

function judge(file: string, layer: string, specifier: string): string | undefined {
  if (!specifier.startsWith(".")) {
    return FORBIDDEN_PACKAGES[layer]?.test(specifier) === true
      ? `${file}: ${layer} may not use ${specifier}`
      : undefined;
  }
  const target = resolve(file, specifier);
  // The version of the product.
  if (target === "package.json") return undefined;
  const other = layerOf(target);
  if (other === undefined) return `${file}: imports ${target}, which is not part of src`;
  if (other === layer || other === "base") return undefined;
  return LAYERS[layer]?.includes(other) === true
    ? undefined
    : `${file}: ${layer} may not import ${other} (${specifier})`;
}

/** Every import of src that goes against the layers, and every file that belongs to none. */
export function layeringViolations(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) => {
    const layer = layerOf(path);
    if (layer === undefined) return [];
    if (LAYERS[layer] === undefined) {
      return [`${path}: no layer "${layer}"; name it in LAYERS of tools/house/layering.ts`];
    }
    return importsOf(text).flatMap((specifier) => judge(path, layer, specifier) ?? []);
  });
}
