/** Whether a label selector of Kubernetes matches an object, and what keeps it from that. */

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

const TERM = /(!?)\s*([\w./-]+)\s*(?:(==?|!=|[<>])\s*([\w.-]*)|(in|notin)\s*\(([^)]*)\))?/g;

/** For labels that the API server no longer has. @param text a `--selector` that it has accepted */
export function matchesSelector(text: string, labels: Labels): boolean {
  return [...text.matchAll(TERM)].every(([, not, key = "", sign, value = "", word, set]) => {
    const own = Object.hasOwn(labels, key) ? labels[key] : undefined;
    if (sign === ">") return Number(own || NaN) > Number(value);
    if (sign === "<") return Number(own || NaN) < Number(value);
    if ((sign ?? word) === undefined) return (own === undefined) === (not === "!");
    const values = set?.split(",").map((one) => one.trim()) ?? [value];
    const isListed = own !== undefined && values.includes(own);
    return sign === "!=" || word === "notin" ? !isListed : isListed;
  });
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
