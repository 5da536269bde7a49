/** 96 random bits as 21 base-36 digits. Insecure contexts lack `crypto.randomUUID()`. */
export function randomKey(): string {
  const words = crypto.getRandomValues(new Uint32Array(3));
  return [...words].map((word) => word.toString(36).padStart(7, '0')).join('');
}
