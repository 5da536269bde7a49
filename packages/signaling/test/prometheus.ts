const NAME = '[a-zA-Z_:][a-zA-Z0-9_:]*';
const HELP = new RegExp(`^# HELP (${NAME}) (\\S.*)$`);
const TYPE = new RegExp(`^# TYPE (${NAME}) (counter|gauge)$`);
const SAMPLE = new RegExp(`^(${NAME})(\\{[a-z]+="[^"\\\\]*"\\})? (\\d+)$`);

/**
 * Parses the subset of the Prometheus 0.0.4 text format that the server emits: HELP, TYPE and
 * samples, in that order for each metric. Returns the samples keyed by name and labels.
 *
 * @throws Error on the first invalid line.
 */
export function parsePrometheus(text: string): Map<string, number> {
  if (!text.endsWith('\n')) throw new Error('the last line has no end');
  const samples = new Map<string, number>();
  const families = new Set<string>();
  const lines = text.slice(0, -1).split('\n');
  while (lines.length > 0) {
    const name = match(HELP, lines.shift())[1] ?? '';
    if (families.has(name)) throw new Error(`${name} comes twice`);
    families.add(name);
    const [, typed, type] = match(TYPE, lines.shift());
    if (typed !== name) throw new Error(`${name} has the type of ${typed}`);
    if (name.endsWith('_total') !== (type === 'counter')) throw new Error(`${name} is a ${type}`);
    do {
      const [, sampled, labels = '', value] = match(SAMPLE, lines.shift());
      if (sampled !== name) throw new Error(`${name} has a sample of ${sampled}`);
      if (samples.has(name + labels)) throw new Error(`${name}${labels} comes twice`);
      samples.set(name + labels, Number(value));
    } while (lines[0]?.startsWith('#') === false);
  }
  return samples;
}

function match(pattern: RegExp, line = ''): RegExpExecArray {
  const found = pattern.exec(line);
  if (found === null) throw new Error(`expected ${pattern}, got ${JSON.stringify(line)}`);
  return found;
}
