import { useEffect, useState } from "preact/hooks";
import type { JobTemplate, LockedCronJob } from "../../api/types.ts";
import { readTemplate } from "../../client/facts/template.ts";
import { askAgain } from "./ask-again.ts";
import { useCluster } from "./cluster.ts";

/** undefined while the CronJob of a reference has not been read. */
export function useTemplate(object: LockedCronJob): JobTemplate | undefined {
  const { client } = useCluster();
  const [template, setTemplate] = useState(object.spec.jobTemplate);
  useEffect(() => {
    const ended = new AbortController();
    async function read(): Promise<JobTemplate | undefined> {
      const found = await readTemplate(client, object);
      if (!ended.signal.aborted) setTemplate(found);
      return found;
    }
    void read().then((found) => found ?? askAgain(read, ended.signal));
    return () => ended.abort();
  }, [client, object.metadata.uid, object.metadata.generation, object.status?.cronJob?.generation]);
  return template;
}
