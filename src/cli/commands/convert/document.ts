/** Converts one document of a file. It changes the text, and reads it again to be sure. */
import { isDeepStrictEqual } from "node:util";
import { isRecord, valueAt } from "../../../base/is-record.ts";
import { quote } from "../../framework/command.ts";
import {
  pathText,
  readDocument,
  typed,
  type Manifest,
  type Path,
} from "../../manifests/manifests.ts";
import { partsOf, readPart, type Part } from "../../manifests/documents.ts";
import { otherScheduledKind, REWRITE } from "../../manifests/other-schedulers.ts";
import { applyEdits, editsBetween } from "./edit.ts";
import { asOther, type Fields, type Role } from "./kinds.ts";
import {
  isOfKustomize,
  nameReferences,
  retargeted,
  type Context,
  type Type,
} from "./references.ts";
import type { Problem } from "../../manifests/input.ts";

export interface Task {
  file: string;
  from: Type;
  to: Type;
  /** Only the kind changes, so no field can keep a job from being scanned. */
  isForScanner: boolean;
  /** In ms. */
  now: number;
  suspend: boolean;
  /** --yes */
  isConfirmed: boolean;
  role: Role | undefined;
}

export interface Result {
  text: string;
  /** How many objects have another kind now. */
  converted: number;
  /** Each of these lets the command fail. */
  lost: Problem[];
  /** `lost` is among them. */
  lines: Problem[];
}

const SHARED =
  "not converted: a field that must change is shared by a YAML anchor or merge key. Write it out";

export function convertPart(part: Part, task: Task): Result {
  const { wanted, changed, ...result } = planned(part, task);
  if (changed.length === 0) return result;
  const read = readPart({ ...part, text: result.text }, false);
  if ("value" in read && isDeepStrictEqual(read.value, wanted)) return result;
  const lost = changed.map((place) => ({ place, message: SHARED }));
  return { text: part.text, converted: 0, lost, lines: lost };
}

/** It returns no nodes, so that their memory is free when the new text is read. */
function planned(part: Part, task: Task): Result & { wanted: unknown; changed: string[] } {
  const document = readDocument(task.file, part);
  const result: Result = { text: part.text, converted: 0, lost: [], lines: [] };
  const changed: string[] = [];
  const context = contextOf(task, document.lineOf, result);
  let wanted = document.value;
  if (isOfKustomize(wanted)) {
    if (!task.isForScanner) wanted = retargeted(wanted, [], context);
    if (wanted !== document.value) changed.push(`${task.file}:${part.line}`);
  } else {
    for (const problem of document.unreadable) lose(result, problem);
    const objects = new Map<string, Fields>();
    for (const manifest of document.manifests) {
      const object = convertObject(manifest, task, context, result);
      if (object === manifest.value) continue;
      objects.set(pathText(manifest.path), object);
      changed.push(placeOf(manifest));
    }
    result.converted = objects.size;
    wanted = withObjects(wanted, [], objects);
  }
  const text = applyEdits(
    part.text,
    editsBetween(part.text, document.node, document.value, wanted),
  );
  return { ...result, text, wanted, changed };
}

function lose(result: Result, line: Problem): void {
  result.lost.push(line);
  result.lines.push(line);
}

function placeOf({ file, value }: Manifest): string {
  const { name = "?" } = isRecord(value.metadata) ? value.metadata : {};
  return `${file}: ${String(name)}`;
}

function contextOf(task: Task, lineOf: (path: Path) => number, result: Result): Context {
  const lineAt = (path: Path, message: string): Problem => ({
    place: `${task.file}:${lineOf(path)}`,
    message: `${pathText(path)}: ${message}`,
  });
  return {
    from: task.from,
    to: task.to,
    say: (path, message) => void result.lines.push(lineAt(path, message)),
    inline(text, path) {
      const texts = [...partsOf(text)].map((part) => {
        const inner = convertPart(part, { ...task, role: "patch" });
        for (const line of inner.lines) {
          const here = lineAt(path, line.message);
          if (inner.lost.includes(line)) lose(result, here);
          else result.lines.push(here);
        }
        return inner.text;
      });
      return texts.join("");
    },
  };
}

function convertObject(manifest: Manifest, task: Task, context: Context, result: Result): Fields {
  const { value, path } = manifest;
  const { from, role } = task;
  if (task.isForScanner) {
    // A reference has no pods of its own, and a scanner would report their missing settings.
    const hasPods = isOf(value, from) && isRecord(valueAt(value, "spec.jobTemplate"));
    return hasPods ? { ...value, ...task.to } : value;
  }
  const place = placeOf(manifest);
  if (!isOf(value, from)) {
    if (String(value.kind).trim().toLowerCase() === from.kind.toLowerCase()) {
      const message = `not converted: it is ${quote(value.kind)} of ${quote(value.apiVersion ?? "")}, not ${from.kind} of ${from.apiVersion}`;
      result.lines.push({ place, message });
    } else if (!isOf(value, task.to)) {
      const other = from.kind === "CronJob" ? otherScheduledKind(value) : undefined;
      if (other !== undefined) {
        result.lines.push({
          place,
          message: `not converted: its kind is ${other}, not CronJob. ${REWRITE}`,
        });
      }
      nameReferences(value, path, context);
    }
    return value;
  }
  const { object, lost, notes } = asOther(value, task.now, role);
  for (const { message, needsYes } of lost) {
    if (needsYes === undefined) lose(result, { place, message });
    else if (task.isConfirmed) result.lines.push({ place, message });
    else lose(result, { place, message: `${message}, or add --yes` });
  }
  for (const message of notes) result.lines.push({ place, message });
  if (object === value || !task.suspend || !isRecord(object.spec)) return object;
  return { ...object, spec: { ...object.spec, suspend: true } };
}

/** Of any version. Without one, the kind has to do. */
function isOf({ apiVersion, kind }: Fields, type: Type): boolean {
  const group = type.apiVersion.replace(/\/.*/, "/");
  const isOfGroup = typeof apiVersion !== "string" || apiVersion.startsWith(group);
  return kind === type.kind && isOfGroup;
}

/** The document with the new objects, by their paths. A CronJobList becomes a List, in which each item names its kind. */
function withObjects(value: unknown, path: Path, objects: ReadonlyMap<string, Fields>): unknown {
  if (!isRecord(value) || !Array.isArray(value.items)) return objects.get(pathText(path)) ?? value;
  const old: unknown[] = value.items;
  const items = old.map((item, i) => withObjects(item, [...path, "items", i], objects));
  if (items.every((item, i) => item === old[i])) return value;
  if (!/.List$/.test(String(value.kind))) return { ...value, items };
  return { ...value, apiVersion: "v1", kind: "List", items: items.map((one) => typed(one, value)) };
}
