import { writeFileSync } from "node:fs";
import { defineConfig } from "vitepress";
import settings from "../generated/settings.json" with { type: "json" };
import { anchorOf } from "../../docs/anchor.ts";

/** Notes the modules that the browser gets, for their licences. */
const listModules = {
  name: "list-modules",
  apply: (config) => !config.build?.ssr,
  generateBundle(_, bundle) {
    const modules = Object.values(bundle).flatMap(({ moduleIds = [] }) => moduleIds);
    writeFileSync(settings.modulesFile, JSON.stringify(modules));
  },
};

/** Code such as `{{ .Values }}` is text, and no expression of Vue. */
function keepBraces({ renderer: { rules } }) {
  const render = rules.code_inline;
  rules.code_inline = (...given) => render(...given).replace("<code", "<code v-pre");
}

export default defineConfig({
  title: "LockedCronJob",
  description: "Kubernetes cron jobs that neither run twice nor go missing",
  srcDir: "generated/pages",
  // Without this, the browser asks for /favicon.ico.
  head: [["link", { rel: "icon", href: "data:," }]],
  markdown: { html: false, anchor: { slugify: anchorOf }, config: keepBraces },
  vite: { plugins: [listModules] },
  themeConfig: {
    nav: [
      { text: "All pages", link: "/docs/" },
      { text: settings.version, link: "/CHANGELOG" },
    ],
    sidebar: settings.sidebar,
    search: { provider: "local" },
  },
});
