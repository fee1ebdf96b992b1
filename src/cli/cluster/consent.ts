/** The one rule for asking: a command that may repeat finished work says what, and needs an answer or `--yes`. */
import type { Seen } from "../../client/facts/records.ts";
import type { AskingChange, Question } from "../../client/requests/question.ts";
import { newsFor, refuseNews } from "../../client/requests/news.ts";
import { Refusal } from "../../domain/requests/change.ts";
import type { Call, Flag, Io } from "../framework/command.ts";
import type { Named } from "./cluster.ts";
import { carryOut } from "./write.ts";

export const YES: Flag = {
  name: "yes",
  short: "y",
  help: "Do not ask, even if finished work may be repeated.",
};

/** For the help of each command that asks. */
export const ASKING_DETAILS =
  "If its input is no terminal, it then needs --yes, and otherwise requests nothing and ends with exit code 1.";

const textOf = ({ about, repeats, instead }: Question): string =>
  [...about, ...repeats, ...instead].join("\n");

/**
 * @returns whether a person was asked, and has agreed
 * @throws Refusal unless the request may be written
 */
export async function requireConsent(call: Call, io: Io, question: Question): Promise<boolean> {
  if (call.switches.has("yes")) return false;
  if (io.ask === undefined) {
    if (question.repeats.length === 0) return false;
    throw new Refusal(
      `${textOf(question)}\nNothing is requested, because there is no terminal to ask on. If you accept that work is done twice, add --yes.`,
    );
  }
  await askToGoOn(io.ask, textOf(question));
  return true;
}

const GO_ON = "\nGo on? [y/N] ";

export const promptOf = (question: Question): string => textOf(question) + GO_ON;

/** @throws Refusal unless the answer is yes */
export async function askToGoOn(ask: NonNullable<Io["ask"]>, text: string): Promise<void> {
  const answer = await ask(text + GO_ON);
  if (!/^y(es)?$/i.test(answer.trim())) throw new Refusal("nothing is requested");
}

/**
 * As `carryOut`, with the question of the change. A person reads it at 01:59 and answers at 02:05, when the night has succeeded too. So
 * the command decides again after each answer, and asks again if the question has changed. It refuses if other facts have.
 */
export function carryOutIfAgreed<Read extends Seen, Result extends AskingChange>(
  named: Named,
  call: Call,
  io: Io,
  read: () => Promise<Read>,
  changeOf: (seen: Read) => Result | Promise<Result>,
): Promise<Read & Result> {
  let agreed: { text: string; seen: Seen } | undefined;
  async function readAgreed(): Promise<Read & { change: Result }> {
    for (;;) {
      const seen = await read();
      const change = await changeOf(seen);
      const { question } = change;
      const news = newsFor(change, agreed?.seen);
      const isSettled =
        question === undefined ||
        textOf(question) === agreed?.text ||
        !(await requireConsent(call, io, { ...question, about: [...news, ...question.about] }));
      if (isSettled) {
        refuseNews(change, agreed?.seen);
        return { ...seen, change };
      }
      agreed = { text: textOf(question), seen };
    }
  }
  return carryOut(named, io, readAgreed, ({ change }) => change);
}
