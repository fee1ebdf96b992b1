/** What only the plugin has to say. */

/** Headlamp's address has all selected clusters, as in `/c/a+b/lockedcronjobs`. The views show the first one. */
const addressWith = (clusters: readonly string[]): string =>
  location.href.replace(/(?<=\/c\/)[^/]+(?=\/lockedcronjobs)/, () => clusters.join("+"));

export function Expired({ cluster }: { cluster: string }) {
  // Headlamp asks for a login when it loads, but not while several clusters are selected.
  const signIn = (): void => {
    history.replaceState(history.state, "", addressWith([cluster]));
    location.reload();
  };
  return (
    <main>
      <h1>Your login has expired</h1>
      <p role="alert">Cluster {cluster} needs a new login. Runs go on meanwhile.</p>
      <button type="button" onClick={signIn}>
        Sign in again
      </button>
    </main>
  );
}

export function OtherClusters({
  cluster,
  selected,
}: {
  cluster: string;
  selected: readonly string[];
}) {
  const others = selected.filter((name) => name !== cluster);
  if (others.length === 0) return null;
  const show = (name: string): void =>
    location.assign(addressWith([...new Set([name, ...selected])]));
  return (
    <p class="notice">
      This page shows only cluster {cluster}.
      {others.map((name) => (
        <button key={name} type="button" onClick={() => show(name)}>
          Show {name}
        </button>
      ))}
    </p>
  );
}
