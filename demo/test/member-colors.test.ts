import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { assignColors, colorOf, NO_COLOR, PALETTE } from '../src/computation/member-colors.ts';

const FULL = PALETTE.map((_, index) => `member-${index}`);

test('members have distinct colors while the palette lasts', () => {
  const owners = assignColors([], [...FULL, 'extra'], []);

  expect(new Set(FULL.map((id) => colorOf(owners, id))).size).toBe(PALETTE.length);
  expect(colorOf(owners, 'extra')).toBe(NO_COLOR);
});

test('a departed member keeps its color while there is an unused one', () => {
  expect(assignColors(['gone', 'old'], ['new', 'old'], [])).toEqual(['gone', 'old', 'new']);
});

test('a newcomer otherwise takes the color of the departed member with the fewest tiles', () => {
  const present = FULL.slice(2);
  const owners = assignColors(FULL, [...present, 'new'], ['member-0', 'member-0', 'member-1']);

  expect(owners).toEqual(['member-0', 'new', ...present]);
});

test('initials have the contrast that WCAG AA requires on every color', () => {
  const css = readFileSync(new URL('../src/style/roster.css', import.meta.url), 'utf8');
  const [, ink = ''] = /\.initials {\s+fill: (#\w+)/.exec(css) ?? [];

  for (const color of [...PALETTE, NO_COLOR]) {
    expect((luminanceOf(color) + 0.05) / (luminanceOf(ink) + 0.05), color).toBeGreaterThan(4.5);
  }
});

/** Returns the relative luminance of `#rrggbb`, as WCAG 2 defines it. */
function luminanceOf(color: string): number {
  const channel = (at: number) => {
    const value = Number.parseInt(color.slice(at, at + 2), 16) / 255;
    return value <= 0.04045 ? value / 12.92 : ((value + 0.055) / 1.055) ** 2.4;
  };
  return 0.2126 * channel(1) + 0.7152 * channel(3) + 0.0722 * channel(5);
}
