import type { WatchHealth } from "../caches/watches.ts";
import type { Memory } from "../marks/memory.ts";

/** What one instance of the controller gets for itself. Its hooks do nothing once a newer instance has begun. */
export interface InstanceOptions {
  /** `<replica>/<nonce>`, never used again. */
  process: string;
  memory: Memory;
  onWatchHealth(health: WatchHealth): void;
  onMembershipHealth(trouble: string | undefined): void;
  onSuperseded(by: string): void;
  /** The API server has older versions than before. */
  onRewound(): void;
}
