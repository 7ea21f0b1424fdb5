/** Returns a generator of numbers between 0 and 1 that is the same every time (Park–Miller). */
export function seededRandom() {
  const modulus = 2 ** 31 - 1;
  let state = 20_260_101;
  return () => (state = (state * 48_271) % modulus) / modulus;
}
