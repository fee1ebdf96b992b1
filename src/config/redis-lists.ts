/** The lists of Redis nodes, now and before a change, from addresses or from the file. */
import { present } from "../base/present.ts";
import { report, type Checked } from "./files.ts";
import { REDIS_REQUIRED, withShared, type RedisNode } from "./redis.ts";
import { readRedisFile } from "./redis-file.ts";

const REDIS_UNUSED =
  "cannot be used with --lock-backend kubernetes, which uses no Redis; remove one of them";

export interface RedisLists {
  redis: readonly RedisNode[];
  redisPrevious?: readonly RedisNode[];
}

/** Returns every node with its credentials and TLS, and adds what is wrong to `problems`. */
export function readLists(checked: Checked): RedisLists {
  const { values, given, readFile, problems } = checked;
  const path = values.redisConfig;
  if (values.lockBackend !== "redis") {
    if (given.redis !== undefined) report(checked, "redis", REDIS_UNUSED);
    if (path !== undefined) report(checked, "redisConfig", REDIS_UNUSED);
    return { redis: [] };
  }
  if (path === undefined && given.redis === undefined) report(checked, "redis", REDIS_REQUIRED);
  if (path !== undefined && given.redis !== undefined) {
    report(checked, "redis", "cannot be used with --redis-config; remove one of them");
  }
  const source = given.redisConfig?.source ?? "--redis-config";
  const file = path === undefined ? undefined : readRedisFile({ path, source, readFile }, problems);
  if (file?.previousNodes !== undefined && given.redisPrevious !== undefined) {
    const message =
      "cannot be used when the file of --redis-config has previousNodes; remove one of them";
    report(checked, "redisPrevious", message);
  }

  const shared = {
    ...present({
      username: values.redisUsername,
      password: values.redisPassword,
      passwordFile: values.redisPasswordFile,
    }),
    tls: present({
      caFile: values.redisCaFile,
      certFile: values.redisCertFile,
      keyFile: values.redisKeyFile,
    }),
  };
  const previous = file?.previousNodes ?? values.redisPrevious;
  return {
    redis: (file?.nodes ?? values.redis ?? []).map((node) => withShared(node, shared)),
    ...(previous !== undefined && {
      redisPrevious: previous.map((node) => withShared(node, shared)),
    }),
  };
}
