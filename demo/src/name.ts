// No colors, because a member's color is unrelated to its name.
const QUALITIES =
  'agile bold brave brisk calm clever crisp deft eager fair fleet gentle hardy jolly keen kind lively lucid mellow merry modest nimble plucky proud quiet sly spry steady swift tidy wise wry'.split(
    ' ',
  );
const ANIMALS =
  'badger bison crane curlew dingo egret falcon ferret finch gecko heron ibex jackal koala lemur lynx marten newt ocelot otter panda plover puffin quail raven robin seal stoat tapir vole walrus wren'.split(
    ' ',
  );

/** Derives a memorable name from an ID, so every tab shows the same name. */
export function nameOf(id: string): string {
  const hash = hashOf(id);
  const quality = QUALITIES[hash % QUALITIES.length] ?? '';
  const animal = ANIMALS[Math.floor(hash / QUALITIES.length) % ANIMALS.length] ?? '';
  return `${capital(quality)} ${capital(animal)}`;
}

export function initialsOf(id: string): string {
  return nameOf(id)
    .split(' ')
    .map((word) => word.charAt(0))
    .join('');
}

/** Returns an epoch's color. Consecutive epochs get distant hues. */
export function colorOfEpoch(epoch: number): string {
  const goldenAngle = 137.5;
  return `hsl(${Math.round(epoch * goldenAngle) % 360} 70% 58%)`;
}

/** FNV-1a with a final mix: spreads ids that differ in one character. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (const character of text) {
    hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 0x01000193);
  }
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  return (hash ^ (hash >>> 13)) >>> 0;
}

function capital(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}
