/** The frame of all views. While the page gets no news, they show one moment of the past, and nothing in them counts on. */
import { computed } from "@preact/signals";
import type { ComponentChildren } from "preact";
import { useMemo } from "preact/hooks";
import { view } from "../address.ts";
import { shownTime } from "../../client/text/reader.ts";
import { ClusterProvider, useCluster, type Cluster } from "./cluster.ts";
import { namespaceOfPage } from "./scope.ts";

const sinceIn = (cluster: Cluster): number | undefined =>
  cluster.unknownSince(namespaceOfPage(view.value));

/**
 * The last status names 02:00 as the next time, and the API server is away from 01:59 on. On a running clock the job would be overdue at
 * 02:01, although it may have run. Dialogs stand outside, because their requests need the real time.
 */
function withStandingClock(cluster: Cluster): Cluster {
  return {
    ...cluster,
    get namespaces() {
      return cluster.namespaces;
    },
    now: computed(() => sinceIn(cluster) ?? cluster.now.value),
  };
}

export function Snapshot({ children }: { children: ComponentChildren }) {
  const cluster = useCluster();
  const shown = useMemo(() => withStandingClock(cluster), [cluster]);
  const since = sinceIn(cluster);
  return (
    <ClusterProvider value={shown}>
      <div class={since === undefined ? undefined : "outdated"}>
        {since !== undefined && (
          <p class="notice snapshot" role="status">
            This is the state of {shownTime(since)}. What has happened since then is unknown.
          </p>
        )}
        {children}
      </div>
    </ClusterProvider>
  );
}
