// HMAC (RFC 2104) with SHA-256 (FIPS 180-4). Browsers offer `crypto.subtle` only over HTTPS and on
// localhost, and the dashboard must also work over plain HTTP.

const BLOCK_BYTES = 64;

/** @param {number} value */
const fractionBits = (value) => ((value % 1) * 2 ** 32) | 0;

/** The first 64 primes, of which 311 is the last. */
const PRIMES = Array.from({ length: 310 }, (_, i) => i + 2).filter((number, _, all) =>
  all.every((divisor) => divisor >= number || number % divisor > 0),
);
const INITIAL_STATE = PRIMES.slice(0, 8).map((prime) => fractionBits(Math.sqrt(prime)));
const ROUND_CONSTANTS = PRIMES.map((prime) => fractionBits(Math.cbrt(prime)));

/**
 * @param {number} word
 * @param {number} bits
 */
const rotate = (word, bits) => (word >>> bits) | (word << (32 - bits));

/**
 * Expands a block into one word per round (FIPS 180-4 §6.2.2, step 1).
 * @param {DataView} block
 */
function schedule(block) {
  const words = Array.from({ length: 16 }, (_, i) => block.getInt32(4 * i));
  /** @param {number} distance */
  const back = (distance) => words.at(-distance) ?? 0;
  while (words.length < ROUND_CONSTANTS.length) {
    const sigma0 = rotate(back(15), 7) ^ rotate(back(15), 18) ^ (back(15) >>> 3);
    const sigma1 = rotate(back(2), 17) ^ rotate(back(2), 19) ^ (back(2) >>> 10);
    words.push((back(16) + sigma0 + back(7) + sigma1) | 0);
  }
  return words;
}

/**
 * Returns the state after a block (FIPS 180-4 §6.2.2, steps 2 to 4).
 * @param {number[]} state
 * @param {DataView} block
 */
function compress(state, block) {
  const mixed = schedule(block).reduce((variables, word, round) => {
    const [a = 0, b = 0, c = 0, d = 0, e = 0, f = 0, g = 0, h = 0] = variables;
    const sum0 = rotate(a, 2) ^ rotate(a, 13) ^ rotate(a, 22);
    const sum1 = rotate(e, 6) ^ rotate(e, 11) ^ rotate(e, 25);
    const t1 = h + sum1 + ((e & f) ^ (~e & g)) + (ROUND_CONSTANTS[round] ?? 0) + word;
    const t2 = sum0 + ((a & b) ^ (a & c) ^ (b & c));
    return [(t1 + t2) | 0, a, b, c, (d + t1) | 0, e, f, g];
  }, state);
  return state.map((word, i) => (word + (mixed[i] ?? 0)) | 0);
}

/** @param {number[]} message bytes */
function sha256(message) {
  // The padding is a one bit, zeros, and the message's length in bits as eight bytes.
  const padded = new Uint8Array(Math.ceil((message.length + 9) / BLOCK_BYTES) * BLOCK_BYTES);
  padded.set([...message, 0x80]);
  new DataView(padded.buffer).setBigUint64(padded.length - 8, BigInt(8 * message.length));
  let state = INITIAL_STATE;
  for (let offset = 0; offset < padded.length; offset += BLOCK_BYTES)
    state = compress(state, new DataView(padded.buffer, offset));
  return state.flatMap((word) => [24, 16, 8, 0].map((shift) => (word >>> shift) & 0xff));
}

/**
 * @param {number[]} key bytes
 * @param {number[]} message bytes
 */
export function hmacSha256(key, message) {
  const short = key.length > BLOCK_BYTES ? sha256(key) : key;
  /** @param {number} mask */
  const masked = (mask) => Array.from({ length: BLOCK_BYTES }, (_, i) => (short[i] ?? 0) ^ mask);
  return sha256([...masked(0x5c), ...sha256([...masked(0x36), ...message])]);
}
