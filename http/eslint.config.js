import js from "@eslint/js";
import { defineConfig } from "eslint/config";
import typescript from "typescript-eslint";

const HTML_SINKS = "/^(dangerouslySetInnerHTML|innerHTML|outerHTML|insertAdjacentHTML)$/";

export default defineConfig(js.configs.recommended, typescript.configs.strict, {
  languageOptions: { parserOptions: { projectService: true } },
  rules: {
    "no-undef": "off", // tsc checks this, and knows the browser's globals.
    eqeqeq: ["error", "smart"],
    "prefer-const": "error",
    "no-restricted-syntax": [
      "error",
      { selector: `Identifier[name=${HTML_SINKS}]`, message: "Users' text must stay text." },
    ],
    "@typescript-eslint/no-base-to-string": "error",
    "@typescript-eslint/no-floating-promises": "error",
    "@typescript-eslint/no-unsafe-call": "error",
    "@typescript-eslint/no-unsafe-member-access": "error",
  },
});
