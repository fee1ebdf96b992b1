// The fonts of the reader's system need no download and no licence.
export { default } from "vitepress/theme-without-fonts";
