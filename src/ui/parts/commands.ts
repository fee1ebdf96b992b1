/** The commands in the texts of the page act on the cluster that it shows. */
import { inCluster, type ClusterChoice } from "../../api/commands.ts";

let chosen: ClusterChoice = {};

export function chooseCluster(choice: ClusterChoice): void {
  chosen = choice;
}

export const inShownCluster = (text: string): string => inCluster(text, chosen);
