export { troublesOf } from "../../client/view/troubles.ts";
