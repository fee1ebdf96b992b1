/** Packs and unpacks the History object. */
import { promisify } from "node:util";
import { gunzip, gzip } from "node:zlib";
import { API_VERSION, KIND, splitKey, type Key } from "../api/names.ts";
import type { HistoryObject, ObjectMeta } from "../api/types.ts";
import { readHistory, type HistoryContents } from "../domain/formats/history.ts";
import { resources } from "./kinds.ts";

const [zip, unzip] = [promisify(gzip), promisify(gunzip)];

/** Far more than a history has. Only the operator writes it, and still it must not fill the memory. */
const MAX_BYTES = 1_000_000;

export const historyIn = (object: HistoryObject | undefined): Promise<HistoryContents> =>
  readHistory(object, unpack);

export const isOwnedBy = ({ ownerReferences = [] }: ObjectMeta, owner: string): boolean =>
  ownerReferences.some(({ uid }) => uid === owner);

/** With a second owner, which is the History itself: see controller/history/sweep.ts. */
export function owningItself(object: HistoryObject): HistoryObject {
  const { name, uid, ownerReferences = [] } = object.metadata;
  const itself = { apiVersion: API_VERSION, kind: resources.histories.kind, name, uid };
  const others = ownerReferences.filter((reference) => reference.uid !== uid);
  return { ...object, metadata: { ...object.metadata, ownerReferences: [...others, itself] } };
}

/** @param owner uid of the LockedCronJob, with which the History goes unless it owns itself. undefined: the owners stay */
export async function objectWith(
  { runs, days, logs }: HistoryContents,
  key: Key,
  owner: string | undefined,
  before: HistoryObject | undefined,
): Promise<HistoryObject> {
  const { namespace, name } = splitKey(key);
  const object = {
    metadata: {
      ...before?.metadata,
      namespace,
      name,
      ...(owner !== undefined && {
        ownerReferences: [{ apiVersion: API_VERSION, kind: KIND, name, uid: owner }],
      }),
    },
    spec: {
      runs: await pack(runs),
      days: await pack(days),
      ...(logs.length > 0 && { logs: await pack(logs.map((log) => JSON.stringify(log))) }),
    },
  };
  return object as HistoryObject;
}

const pack = async (lines: readonly string[]): Promise<string> =>
  (await zip(lines.join("\n"))).toString("base64");

async function unpack(packed: string): Promise<string> {
  const bytes = await unzip(Buffer.from(packed, "base64"), { maxOutputLength: MAX_BYTES });
  return bytes.toString();
}
