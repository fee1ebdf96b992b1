/** Is loaded into a replica before its program. On SIGUSR2, it prints how many bytes the heap has allocated so far. */
import { GCProfiler, getHeapStatistics } from "node:v8";

const profiler = new GCProfiler();
let freed = 0;
profiler.start();

process.on("SIGUSR2", () => {
  for (const { beforeGC, afterGC } of profiler.stop().statistics)
    freed += beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize;
  profiler.start();
  const allocated = freed + getHeapStatistics().used_heap_size;
  process.stdout.write(`${JSON.stringify({ allocated, at: Date.now() })}\n`);
});
