/** Where the projects publish the programs that we otherwise build (tools/cluster/README.md#where-the-programs-come-from). */

/** Addresses without `https://`. */
export interface Release {
  /** The program, or an archive that has it. */
  readonly address: string;
  /** Its SHA-256: alone, or in a list with file names. */
  readonly checksums: string;
  /** Path of the program in the archive. */
  readonly member?: string;
}

const ARCHITECTURES: Readonly<Partial<Record<NodeJS.Architecture, string>>> = {
  x64: "amd64",
  arm64: "arm64",
};

/** Undefined for a program that is not published for this machine, or has no published checksum. */
export function releaseOf(tool: string, version: string): Release | undefined {
  const arch = ARCHITECTURES[process.arch];
  if (process.platform !== "linux" || arch === undefined) return undefined;
  const github = (project: string, file: string): string =>
    `github.com/${project}/releases/download/${version}/${file}`;
  switch (tool) {
    case "kube-apiserver":
    case "kube-controller-manager":
    case "kube-scheduler":
    case "kubectl":
    case "kubelet":
    case "kube-proxy": {
      const address = `dl.k8s.io/release/${version}/bin/linux/${arch}/${tool}`;
      return { address, checksums: `${address}.sha256` };
    }
    case "etcd":
    case "etcdutl": {
      const name = `etcd-${version}-linux-${arch}`;
      return {
        address: github("etcd-io/etcd", `${name}.tar.gz`),
        checksums: github("etcd-io/etcd", "SHA256SUMS"),
        member: `${name}/${tool}`,
      };
    }
    case "coredns": {
      const name = `coredns_${version.slice(1)}_linux_${arch}.tgz`;
      const address = github("coredns/coredns", name);
      return { address, checksums: `${address}.sha256`, member: "coredns" };
    }
    case "helm":
    case "helm3": {
      const address = `get.helm.sh/helm-${version}-linux-${arch}.tar.gz`;
      return { address, checksums: `${address}.sha256sum`, member: `linux-${arch}/helm` };
    }
    case "argocd":
      return {
        address: github("argoproj/argo-cd", `argocd-linux-${arch}`),
        checksums: github("argoproj/argo-cd", "cli_checksums.txt"),
      };
    case "kind": {
      const address = github("kubernetes-sigs/kind", `kind-linux-${arch}`);
      return { address, checksums: `${address}.sha256sum` };
    }
    default:
      return undefined;
  }
}
