/** The real YAML language server, as an editor speaks to it. */
import { spawn } from "node:child_process";
import { EventEmitter, once } from "node:events";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { ROOT } from "../../tools/ci/command.ts";

const PROGRAM = join(ROOT, "node_modules/yaml-language-server/bin/yaml-language-server");
/** By default, the server downloads both catalogs. */
const OFFLINE = { schemaStore: { enable: false }, kubernetesCRDStore: { enable: false } };

interface Message {
  id?: number;
  method?: string;
  params?: { uri?: string; items?: { section: string }[] };
  result?: unknown;
}

export type LanguageServer = Awaited<ReturnType<typeof startLanguageServer>>;

/** @param schemas the setting `yaml.schemas` */
export async function startLanguageServer(folder: string, schemas: Record<string, string>) {
  const child = spawn(process.execPath, [PROGRAM, "--stdio"], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  const ended = new AbortController();
  const exited = once(child, "exit").finally(() => ended.abort());
  const answers = new EventEmitter().setMaxListeners(0);
  const answerTo = async <T>(name: string) =>
    (await once(answers, name, { signal: ended.signal }))[0] as T;
  const uriOf = (file: string): string => pathToFileURL(join(folder, file)).href;

  function send(message: object): void {
    const body = JSON.stringify({ jsonrpc: "2.0", ...message });
    child.stdin.write(`Content-Length: ${Buffer.byteLength(body)}\r\n\r\n${body}`);
  }

  function receive({ id, method, params, result }: Message): void {
    if (method === undefined) answers.emit(String(id), result);
    else if (method === "textDocument/publishDiagnostics") answers.emit(params!.uri!, params);
    else if (id !== undefined) {
      const settings = params?.items?.map(({ section }) =>
        section === "yaml" ? { ...OFFLINE, schemas } : {},
      );
      send({ id, result: settings ?? null });
    }
  }

  let pending = Buffer.alloc(0);
  child.stdout.on("data", (chunk: Buffer) => {
    pending = Buffer.concat([pending, chunk]);
    for (let head; (head = /^Content-Length: (\d+)\r\n\r\n/.exec(pending.toString()));) {
      const end = head[0].length + Number(head[1]);
      if (pending.length < end) return;
      receive(JSON.parse(pending.subarray(head[0].length, end).toString()) as Message);
      pending = pending.subarray(end);
    }
  });

  let lastId = 0;
  function request<T>(method: string, params: object): Promise<T> {
    send({ id: ++lastId, method, params });
    return answerTo<T>(String(lastId));
  }

  /** Opens a new file, and gives its diagnostics as `LINE: MESSAGE`. */
  async function open(file: string, text: string): Promise<string[]> {
    const textDocument = { uri: uriOf(file), languageId: "yaml", version: 1, text };
    send({ method: "textDocument/didOpen", params: { textDocument } });
    const { diagnostics } = await answerTo<{
      diagnostics: { message: string; range: { start: { line: number } } }[];
    }>(textDocument.uri);
    return diagnostics.map(({ range, message }) => `${range.start.line + 1}: ${message}`);
  }

  const capabilities = { workspace: { configuration: true } };
  await request("initialize", { processId: process.pid, rootUri: uriOf(""), capabilities });
  send({ method: "initialized", params: {} });
  // The server answers this request only when it has applied the settings.
  await request("textDocument/codeLens", { textDocument: { uri: uriOf("none.yaml") } });
  return {
    open,
    /** @param text has a `‸` at the cursor */
    async ask<T>(method: "hover" | "completion", file: string, text: string): Promise<T> {
      await open(file, text.replace("‸", ""));
      const lines = text.slice(0, text.indexOf("‸")).split("\n");
      const position = { line: lines.length - 1, character: lines.at(-1)!.length };
      return request<T>(`textDocument/${method}`, { textDocument: { uri: uriOf(file) }, position });
    },
    async [Symbol.asyncDispose]() {
      child.kill();
      await exited;
    },
  };
}
