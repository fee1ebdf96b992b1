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
  web: ["api", "kube", "telemetry", "client"],
  // oxfmt-ignore
  cli: ["api", "domain", "kube", "lock", "telemetry", "calendars", "fleet", "upgrade", "client", "web", "config", "operator", "process", "version"],
  main: ["process"],
};

/** Packages (and `node:` modules) that a layer may not use; an empty pattern forbids all of them. */
const FORBIDDEN_PACKAGES: Readonly<Record<string, RegExp>> = {
  base: /^(?!@exodus\/bytes\/)/,
  api: /^/,
  domain: /^(?!valibot$)/,
  kube: /^(ioredis|winston|prom-client|node-cron)\b/,
  lock: /^(@kubernetes\/|winston\b|prom-client\b|node-cron\b|undici\b)/,
  telemetry: /^(@kubernetes\/|ioredis\b|node-cron\b|undici\b)/,
  // They run in a browser.
  client: /^(?!(cronstrue|valibot|yaml)$)/,
  ui: /^(node:|undici\b|ws\b|@kubernetes\/)/,
};

/**
 * The floors of a layer from the bottom up: its folders, and its loose files with their extension. A floor imports only those before it.
 * ARCHITECTURE.md says what each is for, and a test compares its drawing with these lists.
 */
// oxfmt-ignore
export const FOLDERS: Readonly<Record<string, readonly string[]>> = {
  domain: [
    "schedule", "formats", "objects", "replicas", "ledger", "suspend", "job", "history", "periods", "migrations", "requests",
    "after", "runs", "restore", "gates", "decide", "status", "conflicts", "fleet", "takeover", "wiring",
  ],
  client: ["yaml", "text", "facts", "time", "advice", "periods", "forecast", "view", "requests", "cluster"],
  controller: [
    "ports", "queue", "caches", "context", "membership", "ledger", "marks", "jobs", "restore", "locks", "runs", "mutexes",
    "relations", "history", "health", "status", "reconcile", "fleet", "takeover", "wiring",
  ],
  cli: ["framework", "manifests", "cluster", "chart-jobs", "commands", "dispatch", "main.ts"],
  lock: [
    "types.ts", "reasons.ts", "quorum.ts", "validity.ts", "scripts.ts", "errors.ts", "options", "node", "ops", "health.ts",
    "contact.ts", "nodes.ts", "hold", "once", "quorum-lock.ts", "index.ts",
  ],
  kube: [
    "resources.ts", "errors.ts", "kinds.ts", "verbs.ts", "within.ts", "auth", "transport", "watch", "log.ts", "client.ts",
    "connect.ts", "events", "dry-run.ts", "history.ts", "index.ts",
  ],
  ui: [
    "tree.ts", "address.ts", "cluster", "runs", "parts", "books", "requests", "login", "dialog", "actions", "why", "run", "periods",
    "pipeline", "locks", "job", "grid", "next", "app.tsx", "signed-in.tsx", "main.tsx", "headlamp",
  ],
};

/** They open stored data, and so import migrations/, which lies above them because it needs the rules of lines and cursors. */
const DOORS = [
  "src/domain/formats/ledger-json.ts",
  "src/domain/formats/mark-json.ts",
  "src/domain/formats/history.ts",
];

/** In domain and controller, only these files and the extensions themselves import fleets and takeovers. They hold no rule. */
export const WIRING: readonly string[] = [
  "src/domain/wiring/decide.ts",
  "src/domain/wiring/gates.ts",
  "src/domain/wiring/conflicts.ts",
  "src/domain/wiring/status.ts",
  "src/controller/wiring/extensions.ts",
  "src/controller/context/options.ts",
  "src/controller/wiring/instance.ts",
  "src/controller/wiring/caches.ts",
];
const EXTENSION = /^src\/(domain|controller)\/(fleet|takeover)\//;

/** The way from a due time to a Job. It uses the code of restores only through RESTORE_INTERFACE. */
const LAUNCH_PATH =
  /^src\/(domain\/(decide|gates)\/|controller\/((jobs|runs|mutexes|locks|reconcile)\/|ledger\/cas\.ts))/;
const RESTORE = /^src\/(domain|controller)\/(restore|marks)\//;
const RESTORE_INTERFACE = ["src/domain/decide/restore.ts", "src/controller/restore/index.ts"];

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

/** The imports with which the core would depend on a fleet, a takeover, or the inside of restores. */
function coreViolations({ path, text }: SourceFile): string[] {
  const targetsIn = (code: string): string[] =>
    importsOf(code).flatMap((one) => (one.startsWith(".") ? [resolve(path, one)] : []));
  const isCore = /^src\/(domain|controller)\//.test(path) && !EXTENSION.test(path);
  const extensions = isCore && !WIRING.includes(path) ? targetsIn(text) : [];
  const isGuarded = LAUNCH_PATH.test(path) && !RESTORE_INTERFACE.includes(path);
  const restores = isGuarded ? targetsIn(text.replaceAll(/^import type [^;]*;/gm, "")) : [];
  return [
    ...extensions
      .filter((target) => EXTENSION.test(target))
      .map((target) => `${path}: only the wiring may import ${target}; use an extension point`),
    ...restores
      .filter((target) => RESTORE.test(target) && !RESTORE_INTERFACE.includes(target))
      .map((target) => `${path}: use ${RESTORE_INTERFACE.join(" or ")}, and not ${target}`),
  ];
}

/** `src/domain/periods/open-times/record.ts` → `periods`, `src/lock/errors.ts` → `errors.ts`. */
export const floorOf = (path: string): string => path.split("/")[2] ?? "";

const RE_EXPORT = /^export (?:type )?(?:\*|\{)[^;]*?\bfrom "([^"]+)"/gm;

/** The imports that point up within a layer of FOLDERS, and the re-exports that would hide where a name lies. */
function folderViolations({ path, text }: SourceFile, layer: string): string[] {
  const order = FOLDERS[layer];
  if (order === undefined) return [];
  const floor = floorOf(path);
  if (!order.includes(floor))
    return [
      `${path}: move it into a folder that FOLDERS of tools/house/layering.ts has for ${layer}, or add "${floor}" there`,
    ];
  const otherFloors = (specifiers: readonly string[]): string[] =>
    specifiers
      .filter((specifier) => specifier.startsWith("."))
      .map((specifier) => resolve(path, specifier))
      .filter((target) => layerOf(target) === layer && floorOf(target) !== floor);
  const isAbove = (target: string): boolean =>
    order.indexOf(floorOf(target)) > order.indexOf(floor) &&
    !(DOORS.includes(path) && floorOf(target) === "migrations");
  const name = path === `src/${layer}/${floor}` ? floor : `${floor}/`;
  // The entry of a layer exists to re-export.
  const reExported =
    floor === "index.ts" ? [] : [...text.matchAll(RE_EXPORT)].map((match) => match[1] ?? "");
  return [
    ...otherFloors(importsOf(text))
      .filter(isAbove)
      .map(
        (target) =>
          `${path}: ${name} lies below ${target}; move what it needs down, or take it as a parameter`,
      ),
    ...otherFloors(reExported).map(
      (target) => `${path}: re-exports ${target}; let its users import that file`,
    ),
  ];
}

/** Every import of src that goes against the layers, and every file that belongs to none. */
export function layeringViolations(files: readonly SourceFile[]): string[] {
  return files.flatMap(({ path, text }) => {
    const layer = layerOf(path);
    if (layer === undefined) return [];
    if (LAYERS[layer] === undefined) {
      return [`${path}: no layer "${layer}"; name it in LAYERS of tools/house/layering.ts`];
    }
    const against = importsOf(text).flatMap((specifier) => judge(path, layer, specifier) ?? []);
    const violations = [...against, ...coreViolations({ path, text })];
    return violations.length > 0 ? violations : folderViolations({ path, text }, layer);
  });
}
