import { VERSION_FLAG, type Flag } from "./command-line.ts";
import { helpPage } from "./help-page.ts";
import { flagOf, variableOf, type Option } from "./option-kinds.ts";
import { FIELDS, OPTIONS } from "./options.ts";

/** The entries of --help and the rows of docs/reference/settings.md. `flag` is absent where only the variable exists. */
export function optionRows() {
  return FIELDS.map((field) => {
    const option: Option<unknown> = OPTIONS[field];
    return {
      ...(option.variableOnly !== true && { flag: flagOf(field) }),
      variable: variableOf(field),
      placeholder: option.placeholder,
      defaultText: option.defaultText ?? "none",
      help:
        option.help +
        (option.repeatable === true ? " Separate several with commas, or repeat the flag." : ""),
    };
  });
}

/** The settings that have a flag, for --help and shell completion. */
export function settingFlags(): Flag[] {
  return optionRows().flatMap(({ flag, placeholder, defaultText, help }) => {
    if (flag === undefined) return [];
    const oneOf = /^[a-z]+(\|[a-z]+)+$/.test(placeholder) ? { oneOf: placeholder.split("|") } : {};
    const fallback = defaultText === "none" ? {} : { fallback: defaultText };
    return { name: flag.slice(2), value: placeholder, help, ...fallback, ...oneOf };
  });
}

/** The text of --help. */
export function usage(): string {
  const description = [
    "The LockedCronJob operator. It creates exactly one Job for each scheduled time.",
    "Each flag has a variable: that of --log-level is LOCKEDCRON_LOG_LEVEL. If both are set, the flag wins. An empty variable counts as not set.",
    ...optionRows()
      .filter(({ flag }) => flag === undefined)
      .map(({ variable, help }) => `${variable}: ${help}`),
  ].join("\n\n");
  const flags = [...settingFlags(), VERSION_FLAG];
  const page = helpPage("lockedcron operator", "--redis URL,URL,URL [flags]", description, flags);
  return page.helpInformation();
}
