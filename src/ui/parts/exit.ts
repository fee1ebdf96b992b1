export { exitText } from "../../client/view/exit.ts";
