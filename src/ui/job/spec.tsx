import { useState } from "preact/hooks";
import { yamlOf } from "../../client/yaml/write.ts";
import type { LockedCronJob } from "../../api/types.ts";
import { asWritten } from "../../domain/takeover/reference.ts";
import { fieldsOf } from "./fields.ts";
import { LAST_APPLIED } from "../../domain/requests/managers.ts";

/** What decides about its runs, and the whole manifest. */
export function Spec({ object }: { object: LockedCronJob }) {
  return (
    <section>
      <h2>Settings</h2>
      <Fields object={object} areDefaults={false} />
      <details>
        <summary>Settings with their default value</summary>
        <Fields object={object} areDefaults />
      </details>
      <Manifest object={object} />
    </section>
  );
}

function Fields({ object, areDefaults }: { object: LockedCronJob; areDefaults: boolean }) {
  const groups = fieldsOf(object.spec)
    .map(({ heading, fields }) => ({
      heading,
      fields: fields.filter(({ isDefault }) => isDefault === areDefaults),
    }))
    .filter(({ fields }) => fields.length > 0);
  if (groups.length === 0) return null;
  return (
    <table class="fields">
      <thead>
        <tr>
          <th>Field</th>
          <th>Value</th>
          <th>What it does</th>
        </tr>
      </thead>
      {groups.map(({ heading, fields }) => (
        <tbody key={heading}>
          <tr>
            <th colSpan={3} scope="rowgroup">
              {heading}
            </th>
          </tr>
          {fields.map(({ path, value, text }) => (
            <tr key={path}>
              <th scope="row">{path}</th>
              <td class="value">{value}</td>
              <td>{text}</td>
            </tr>
          ))}
        </tbody>
      ))}
    </table>
  );
}

function Manifest({ object }: { object: LockedCronJob }) {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Manifest</summary>
      {isOpen && <pre tabIndex={0}>{manifestOf(asWritten(object))}</pre>}
    </details>
  );
}

/** Without what the page shows elsewhere, and what only programs read. */
function manifestOf({ apiVersion, kind, metadata, spec }: LockedCronJob): string {
  const { [LAST_APPLIED]: _, ...annotations } = metadata.annotations ?? {};
  const shown = {
    ...metadata,
    managedFields: undefined,
    annotations: Object.keys(annotations).length === 0 ? undefined : annotations,
  };
  return yamlOf({ apiVersion, kind, metadata: shown, spec });
}
