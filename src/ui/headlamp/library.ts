/** What Headlamp offers to its plugins, as far as we use it. */
declare global {
  const pluginLib: {
    readonly ApiProxy: ApiProxy;
    readonly K8s: {
      useCluster(): string | null;
      /** Earlier versions of Headlamp lack it. */
      useSelectedClusters?(): string[];
    };
    readonly React: React;
    /** Changes with each address that Headlamp shows. */
    readonly ReactRouter: { useLocation(): object };
    registerSidebarEntry(entry: {
      parent: null;
      name: string;
      label: string;
      url: string;
      icon: string;
    }): void;
    registerRoute(route: {
      path: string;
      sidebar: string;
      name: string;
      isFullWidth: boolean;
      component(): ReactNode;
    }): void;
  };
}

export interface ApiProxy {
  /** The parsed JSON. Rejects with an error that has the HTTP status. */
  clusterRequest(path: string, options: RequestInit & { cluster: string }): Promise<unknown>;
  stream(
    path: string,
    onMessage: (message: string) => void,
    options: { cluster: string; reconnectOnFailure: boolean },
  ): {
    cancel(): void;
    /** null until there is one. */
    getSocket(): WebSocket | null;
  };
}

type ReactNode = { readonly isReactNode: true };

interface React {
  createElement(type: string, properties: object): ReactNode;
  useRef(initial: null): { readonly current: HTMLElement | null };
  useEffect(effect: () => void | (() => void), changedBy: readonly unknown[]): void;
}
