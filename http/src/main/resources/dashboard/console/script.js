// The console's text as requests, in the notation of Qdrant's documentation. Pure functions.
//
// A request is a line with its method and path, then any header lines, then any JSON body. Comments
// and trailing commas are replaced by spaces, so that offsets stay those of the editor. So are the
// non-breaking and zero-width spaces that come with text from web pages, except in strings.
import { asError } from "../ui/resource.js";
import { METHODS } from "./endpoints.js";

/**
 * The place of one request in the script.
 * @typedef {object} Block
 * @property {string} method
 * @property {string} target as it was typed
 * @property {number} start where the comments above the request begin
 * @property {number} head where its line begins
 * @property {number} tail where its headers and body begin
 * @property {string} rest the headers and the body, without comments
 */

/** @typedef {{method: string, target: string, headers: [string, string][], body: string}} Call */

export const COLLECTION_PLACEHOLDER = "{collection_name}";

const REQUEST_LINE = `^[^\\S\\n]*(${METHODS.join("|")})[^\\S\\n]+(\\S+)(?: HTTP/[\\d.]+)?`;
const HEADER = /^[^\S\n]*([a-zA-Z][\w-]*):(.*)/.source;
const STRING = /"(?:[^"\\\n]|\\.)*"?/.source;
/** The fence of a Markdown code block counts as a comment. */
const COMMENT = /(?:\/\/|#|```).*|\/\*[^]*?\*\//.source;
/** What can contain the marks of a comment without being one comes first. */
const LEXEME = new RegExp(`${REQUEST_LINE}|${HEADER}|${STRING}|(?<comment>${COMMENT})`, "gm");
const TRAILING_COMMA = new RegExp(`${STRING}|,(?=\\s*[}\\]])`, "g");
const UNUSUAL_SPACE = new RegExp(`${STRING}|([^\\S\\n]|\\u200b)`, "g");
const DOCUMENTED_ORIGIN = /^https?:\/\/(localhost|127\.0\.0\.1):6333(?=\/|$)/;

/** A mistake at an offset in the script. */
export class ScriptError extends Error {
  /**
   * @param {number} offset
   * @param {string} message
   */
  constructor(offset, message) {
    super(message);
    this.offset = offset;
  }
}

/** @param {string} text */
const blank = (text) => text.replace(/[^\n]/g, " ");

/**
 * Finds the requests of a script, however unfinished they are.
 * @param {string} script
 * @returns {{blocks: Block[], stray: number}} `stray` is the offset of text that precedes all
 *   requests and is no comment, or -1
 */
export function split(script) {
  let code = "";
  for (const { index, groups } of script.matchAll(LEXEME))
    if (groups?.comment) code += script.slice(code.length, index) + blank(groups.comment);
  code += script.slice(code.length);

  const lines = [...code.matchAll(new RegExp(REQUEST_LINE, "gm"))];
  let start = 0;
  const blocks = lines.map(({ 0: line, 1: method = "", 2: target = "", index: head }, i) => {
    const tail = head + line.length;
    const rest = code.slice(tail, lines[i + 1]?.index);
    const block = { method, target, start, head, tail, rest };
    // The next block starts with the first line that is not blank after this one's last code.
    const end = tail + rest.trimEnd().length;
    start = end + (/^.*\s*\n/.exec(script.slice(end, tail + rest.length))?.[0].length ?? 0);
    return block;
  });
  return { blocks, stray: code.slice(0, lines[0]?.index).search(/\S/) };
}

/**
 * Returns the blocks that a selection touches, or the one at the cursor if it is empty.
 * @param {Block[]} blocks
 * @param {number} from
 * @param {number} to
 */
export const blocksAt = (blocks, from, to) =>
  blocks.filter(
    ({ start }, i) => start <= Math.max(from, to - 1) && from < (blocks[i + 1]?.start ?? Infinity),
  );

/**
 * Turns a block into the request to send, or throws a ScriptError.
 * @param {Block} block
 * @param {string} collection the value of the placeholder, or empty
 * @param {string} root this peer's URL, with a final slash
 * @returns {Call}
 */
export function toCall(block, collection, root) {
  const { method, head, tail, rest } = block;
  if (!collection && (block.target + rest).includes(COLLECTION_PLACEHOLDER))
    throw new ScriptError(head, `Enter the collection that ${COLLECTION_PLACEHOLDER} stands for.`);
  const headerLines = new RegExp(`^(?:\\s*\\n${HEADER.slice(1)})*`).exec(rest)?.[0] ?? "";
  const headers = [...headerLines.matchAll(new RegExp(HEADER, "gm"))].map(
    ([, name = "", value = ""]) => /** @type {[string, string]} */ ([name, value.trim()]),
  );
  const body = toJson(rest.slice(headerLines.length), tail + headerLines.length);
  if (body && method === "GET") throw new ScriptError(head, "A GET request cannot have a body.");
  return {
    method,
    target: toPath(block, collection, root),
    headers,
    body: body.replaceAll(COLLECTION_PLACEHOLDER, () => JSON.stringify(collection).slice(1, -1)),
  };
}

/**
 * @param {Block} block
 * @param {string} collection
 * @param {string} root
 */
function toPath({ target, head }, collection, root) {
  const path = (target.startsWith(root) ? target.slice(root.length) : target)
    .replace(DOCUMENTED_ORIGIN, "")
    .replaceAll(COLLECTION_PLACEHOLDER, encodeURIComponent(collection));
  if (/^\w+:\/\//.test(path))
    throw new ScriptError(head, "The console sends requests only to this peer. Remove the host.");
  const [placeholder] = /{\w+}/.exec(path) ?? [];
  if (placeholder) throw new ScriptError(head, `Replace ${placeholder} in the path.`);
  return path.replace(/^\/?/, "/");
}

/**
 * Validates a body. It is sent as text, so that all numbers keep their digits.
 * @param {string} text
 * @param {number} offset of the text in the script
 */
function toJson(text, offset) {
  const json = text
    .replace(UNUSUAL_SPACE, (lexeme, space) => (space ? " " : lexeme))
    .replace(TRAILING_COMMA, (lexeme) => (lexeme === "," ? " " : lexeme))
    .trimEnd(); // or else a missing bracket would be reported at the next request
  if (!json) return "";
  const ellipsis = json.replace(new RegExp(STRING, "g"), blank).search(/\.\.\.|…/);
  if (ellipsis >= 0)
    throw new ScriptError(offset + ellipsis, "Replace “...” with the values that it stands for.");
  try {
    JSON.parse(json);
  } catch (thrown) {
    // Browsers word this error differently, and only some name a position.
    const [reason, position] = asError(thrown).message.split(/(?: in JSON)? at position (\d+)/);
    throw new ScriptError(
      offset + Number(position ?? json.search(/\S/)),
      `The body is not valid JSON. ${reason}`,
    );
  }
  return json.trim();
}
