/**
 * Is loaded into a replica before its program. On SIGUSR2, it prints how many bytes the heap has allocated so far. With
 * HEAP_PROFILES=PREFIX, it also writes PREFIX-N.heapprofile, which has what was allocated between signal N and the next one.
 */
import { writeFileSync } from "node:fs";
import { Session } from "node:inspector";
import { GCProfiler, getHeapStatistics } from "node:v8";

const SAMPLING = {
  samplingInterval: 4_096,
  includeObjectsCollectedByMajorGC: true,
  includeObjectsCollectedByMinorGC: true,
};

const prefix = process.env["HEAP_PROFILES"];
const session = new Session();
const profiler = new GCProfiler();
let [allocated, usedBefore, signals] = [0, 0, 0];
profiler.start();

/** A session of the same thread answers before `post` returns. */
function nextProfile(): void {
  if (signals === 0) session.connect();
  else {
    session.post("HeapProfiler.stopSampling", (error, result) => {
      if (error !== null) throw error;
      writeFileSync(`${prefix}-${signals}.heapprofile`, JSON.stringify(result.profile));
    });
  }
  signals++;
  session.post("HeapProfiler.startSampling", SAMPLING);
}

process.on("SIGUSR2", () => {
  allocated += getHeapStatistics().used_heap_size - usedBefore;
  for (const { beforeGC, afterGC } of profiler.stop().statistics)
    allocated += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  process.stdout.write(`${JSON.stringify({ allocated, at: Date.now() })}\n`);
  // ORDER: between two counts, so that the profile's own bytes are in neither.
  if (prefix !== undefined) nextProfile();
  profiler.start();
  usedBefore = getHeapStatistics().used_heap_size;
});
