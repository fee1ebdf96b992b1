/** Keeps a tape beside each version of each ledger in a trace. It goes where that version goes: into backups, checkpoints and successors. */
import type { LockedCronJob } from "../../../src/api/types.ts";
import { parseJson } from "../../../src/base/json.ts";
import type { Ledger } from "../../../src/domain/formats/ledger.ts";
import { objectKey } from "../../../src/kube/resources.ts";
import type { Stored } from "../world/api-server.ts";
import { contentsOf, createCluster, type Version } from "./cluster.ts";
import { createContinuation } from "./continuation.ts";
import type { Observer } from "./step.ts";
import { datesOfJobs, type Sighting, type Trace } from "./trace.ts";
import { withWrite } from "./write.ts";

export function createShadow(trace: Trace, observer: Observer) {
  const cluster = createCluster();
  const continuation = createContinuation(cluster, trace);
  const dates = datesOfJobs(trace);
  const byContents = new Map<string, Version>();
  /** The uids of the Ledgers that were created with contents. */
  const copies = new Set<string>();
  /** By uid. A ledger is still written after the deletion of its job. */
  const owners = new Map<string, LockedCronJob>();

  function bringBack(object: Stored): void {
    const version = byContents.get(contentsOf(object));
    if (version) cluster.versions.set(objectKey(object), version);
  }

  function ledgerWritten(object: Stored, at: number): void {
    const [key, contents] = [objectKey(object), contentsOf(object)];
    const ledger = parseJson(contents) as Ledger | undefined;
    const old = contentsOf(cluster.find("ledgers", key));
    const stored = byContents.get(old);
    const living = cluster.ownerOf(key);
    if (living) owners.set(living.metadata.uid, living);
    const owner = owners.get(ledger?.owner ?? "") ?? living;
    if (!ledger?.runs || !owner) return;
    const write = { key, at, ledger, owner, dates, before: stored?.ledger };
    const isCopy = copies.has(object.metadata.uid);
    const version =
      stored && old === contents
        ? stored
        : withWrite(cluster, continuation.baseOf(write, stored, isCopy), write, observer);
    cluster.versions.set(key, version);
    byContents.set(contents, version);
    continuation.wrote(version, object.metadata.generation);
  }

  function see(sighting: Sighting): void {
    if (sighting.is === "checkpoint") return continuation.redisStored(sighting.key, sighting.text);
    if (sighting.is === "restored") {
      cluster.clear();
      for (const [plural, object] of sighting.objects) {
        cluster.store(plural, object);
        if (plural === "ledgers") bringBack(object);
      }
      return;
    }
    const { plural, object, at } = sighting;
    if (plural === "ledgers" && sighting.is === "stored") {
      if (!sighting.isNew) ledgerWritten(object, at);
      else if (contentsOf(object) !== "") {
        copies.add(object.metadata.uid);
        bringBack(object);
      }
    }
    if (plural !== "jobs") cluster.store(plural, object, sighting.is === "deleted");
  }

  let seen = 0;
  return {
    cluster,
    /** Follows the trace up to this instant. */
    goTo(instant: number): void {
      while ((trace.sightings[seen]?.at ?? Infinity) <= instant) see(trace.sightings[seen++]!);
    },
  };
}
