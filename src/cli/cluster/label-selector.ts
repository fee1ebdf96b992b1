/** What keeps a label selector of Kubernetes from matching an object. */

export type Labels = Readonly<Record<string, string>>;

interface Requirement {
  key: string;
  operator: string;
  values?: readonly string[];
}

export interface LabelSelector {
  matchLabels?: Labels;
  matchExpressions?: readonly Requirement[];
}

/** The changes of `labels` after which the selector matches, such as `add the label team=a`. Empty: it matches. */
export function changesToMatch(selector: LabelSelector, labels: Labels = {}): string[] {
  const { matchLabels = {}, matchExpressions = [] } = selector;
  return Object.entries(matchLabels)
    .map(([key, value]): Requirement => ({ key, operator: "In", values: [value] }))
    .concat(matchExpressions)
    .flatMap((requirement) => changeFor(requirement, labels) ?? []);
}

function changeFor(
  { key, operator, values = [] }: Requirement,
  labels: Labels,
): string | undefined {
  const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
  const isListed = value !== undefined && values.includes(value);
  const choices = values.map((one) => `${key}=${one}`).join(" or ");
  switch (operator) {
    case "In":
      return isListed ? undefined : `add the label ${choices}`;
    case "NotIn":
      return isListed ? `remove the label ${key}=${value}` : undefined;
    case "Exists":
      return value === undefined ? `add the label ${key}` : undefined;
    case "DoesNotExist":
      return value === undefined ? undefined : `remove the label ${key}`;
    default:
      return `correct the selector's operator ${operator}`;
  }
}
