import type { Fact } from "./facts.ts";

export function FactList({ facts }: { facts: readonly Fact[] }) {
  return (
    <dl class="facts">
      {facts.map(({ name, value, title, isCode }) => (
        <div key={name}>
          <dt>{name}</dt>
          <dd title={title}>{isCode === true ? <code>{value}</code> : value}</dd>
        </div>
      ))}
    </dl>
  );
}
