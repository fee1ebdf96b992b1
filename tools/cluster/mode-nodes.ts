import { readdir } from "node:fs/promises";
import { join } from "node:path";
import { until } from "../until.ts";
import { checkRunning } from "./component.ts";
import {
  CONTROL_PLANE_PORTS,
  defineControlPlane,
  openControlPlane,
  startControlPlane,
} from "./control-plane.ts";
import type { ControlPlane } from "./control-plane.ts";
import { dnsManifest, ensureDnsImage } from "./dns.ts";
import { ClusterError, messageOf, UsageError } from "./errors.ts";
import { ensureNodeImages } from "./images.ts";
import {
  launch,
  leaveRunning,
  linkBinaries,
  placeOf,
  silent,
  toControlPlaneCluster,
} from "./lifecycle.ts";
import type { Stop } from "./lifecycle.ts";
import { buildNetwork, hostAddress, MAX_NODES, nodeNumbers, reserveSubnet } from "./network.ts";
import { defineNode, hasCondition, openNode } from "./node.ts";
import { ensureNodePrograms } from "./packages.ts";
import { clusterDir } from "./paths.ts";
import { weighContainers } from "./release.ts";
import type { Reservations } from "./reservations.ts";
import type { ClusterRecord } from "./state.ts";
import { CONTROL_PLANE_TOOLS, ensureTools, NODE_TOOLS } from "./tools.ts";
import type { ClusterNode, Component, NodesCluster, NodesOptions } from "./types.ts";

function checkCount(nodes: number): void {
  if (!Number.isInteger(nodes) || nodes < 1 || nodes > MAX_NODES) {
    throw new UsageError(`--nodes ${nodes}: must be a whole number from 1 to ${MAX_NODES}`);
  }
}

function subnetOf(record: ClusterRecord): number {
  if (record.subnet === undefined)
    throw new ClusterError(`cluster ${record.name} has no address range`);
  return record.subnet;
}

function nodesOf(record: ClusterRecord, plane: ControlPlane, count: number): ClusterNode[] {
  const [cluster, dir, subnet] = [record.name, clusterDir(record.name), subnetOf(record)];
  return nodeNumbers(count).map((number) => openNode({ cluster, dir, subnet, number }, plane));
}

async function toNodesCluster(
  record: ClusterRecord,
  plane: ControlPlane,
  nodes: readonly ClusterNode[],
  stop: Stop,
): Promise<NodesCluster> {
  return {
    ...(await toControlPlaneCluster(record, "nodes", plane, stop)),
    nodes,
    loadImage: async (archive) => {
      await Promise.all(nodes.map((node) => node.loadImage(archive)));
    },
  };
}

/** N nodes on this host, each with containerd, kubelet and kube-proxy in a network namespace of its own. Needs root. */
export async function startNodesMode(options: NodesOptions): Promise<NodesCluster> {
  const { log = silent, flags = {}, nodes: count = 1, kubelet = {}, lateDns } = options;
  checkCount(count);
  const programs = await ensureNodePrograms(log);
  const binaries = await ensureTools([...CONTROL_PLANE_TOOLS, ...NODE_TOOLS], log);
  const images = await ensureNodeImages(programs.busybox);
  if (!lateDns) images.push(await ensureDnsImage(log));
  const wanted = {
    mode: "nodes",
    portCount: CONTROL_PLANE_PORTS,
    reserve: (reservations: Reservations, dir: string) => reserveSubnet(reservations, dir, count),
  } as const;
  return launch(options, wanted, async (record, stop) => {
    const subnet = subnetOf(record);
    const place = placeOf(record, hostAddress(subnet));
    await Promise.all([
      buildNetwork(subnet, count),
      linkBinaries(place.dir, Object.values(binaries)),
      defineControlPlane(place, binaries, [flags]),
    ]);
    const plane = await openControlPlane(place);
    await Promise.all(
      nodeNumbers(count).map((number) =>
        defineNode(
          { cluster: record.name, dir: place.dir, subnet, number },
          plane,
          { ...binaries, ...programs },
          kubelet,
        ),
      ),
    );
    const nodes = nodesOf(record, plane, count);
    await Promise.all([
      startControlPlane(plane),
      ...nodes.map((node) => startRuntime(node, images)),
    ]);
    const cluster = await toNodesCluster(record, plane, nodes, stop);
    await Promise.all(nodes.map(startNode));
    await cluster.kubectl(["apply", "-f", "-"], { stdin: dnsManifest() });
    if (!lateDns) await dnsReady(cluster, plane);
    await weighContainers();
    await checkRunning(serversOf(cluster));
    return cluster;
  });
}

/**
 * ORDER: kube-proxy after its Node has an address. It waits 30 seconds for one, goes on without, and ends when the address comes.
 * Then no Service works on that node, and CoreDNS never reaches the API server.
 */
async function startNode({ kubelet, kubeProxy }: ClusterNode): Promise<void> {
  await kubelet.start();
  await kubeProxy.start();
}

const serversOf = (cluster: NodesCluster): Component[] => [
  cluster.etcd,
  cluster.apiServer,
  cluster.controllerManager,
  cluster.scheduler,
  ...cluster.nodes.flatMap((node) => [node.containerd, node.kubelet, node.kubeProxy]),
];

const COREDNS = "/apis/apps/v1/namespaces/kube-system/deployments/coredns";

/** A cluster that does not start is removed with its logs, so the error has what they say. */
async function dnsReady(cluster: NodesCluster, plane: ControlPlane): Promise<void> {
  const ask = (...args: string[]): Promise<string> =>
    cluster.kubectl([...args, "-n", "kube-system"]);
  try {
    await until("its Deployment is available", async () => {
      await checkRunning(serversOf(cluster));
      // Its pod may be the first container of the machine.
      await weighContainers();
      return hasCondition(plane, COREDNS, "Available");
    });
  } catch (cause) {
    if (cause instanceof ClusterError) throw cause;
    const seen = await Promise.all(
      [
        ask("get", "nodes,pods", "-o", "wide"),
        ask("get", "events"),
        ask("logs", "deployment/coredns", "--tail=20"),
      ].map((answer) => answer.catch(String)),
    );
    throw new ClusterError(`CoreDNS did not start: ${messageOf(cause)}\n${seen.join("\n")}`);
  }
}

async function startRuntime(node: ClusterNode, images: readonly string[]): Promise<void> {
  await node.containerd.start();
  for (const image of images) await node.loadImage(image);
}

export async function openNodesMode(record: ClusterRecord): Promise<NodesCluster> {
  const plane = await openControlPlane(placeOf(record, hostAddress(subnetOf(record))));
  const count = (await readdir(join(clusterDir(record.name), "nodes"))).length;
  return toNodesCluster(record, plane, nodesOf(record, plane, count), leaveRunning);
}
