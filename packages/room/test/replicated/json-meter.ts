import { onTestFinished } from 'vitest';

/** Counts the characters of JSON that this process parses and writes, until the test ends. */
export function meterJson() {
  const meter = { parsed: 0, longestParsed: 0, written: 0 };
  const { parse, stringify } = JSON;
  JSON.parse = (text, reviver) => {
    meter.parsed += text.length;
    meter.longestParsed = Math.max(meter.longestParsed, text.length);
    return parse(text, reviver);
  };
  JSON.stringify = (...args: unknown[]) => {
    const text = Reflect.apply(stringify, JSON, args);
    meter.written += text?.length ?? 0;
    return text;
  };
  onTestFinished(() => void Object.assign(JSON, { parse, stringify }));
  return meter;
}
