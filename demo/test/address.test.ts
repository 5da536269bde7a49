import { expect, test } from 'vitest';
import { nameIn, readAddress } from '../src/address.ts';
import { LARGE_PICTURE } from '../src/rendering/picture.ts';

const read = (url: string) => readAddress(new URL(url));

test('the signaling server is the one that served the page', () => {
  expect(read('http://192.168.1.5:5173/').signaling).toBe('ws://192.168.1.5:5173/v1');
  expect(read('https://demo.example/').signaling).toBe('wss://demo.example/v1');
});

test('the sanitized URL fragment is the cluster name', () => {
  expect(read('http://a/').cluster).toBe('demo');
  expect(read('http://a/#orders-2').cluster).toBe('orders-2');
  expect(read('http://a/#a!b/c').cluster).toBe('abc');
  expect(read(`http://a/#${'x'.repeat(500)}`).cluster).toHaveLength(64);
});

test.each([
  ['.', 'demo'],
  ['..', 'demo'],
  ['/../', 'demo'],
  ['room 1', 'room201'],
])('#%s is a name that can be a segment of a path', (hash, name) => {
  expect(nameIn(new URL(`http://a/#${hash}`))).toBe(name);
});

test('a private link’s secret never becomes part of a name', () => {
  expect(read('http://a/#room=Se-cr_et')).toMatchObject({
    secret: 'Se-cr_et',
    cluster: 'private',
  });
  expect(read('http://a/#room-orders')).toMatchObject({
    secret: null,
    cluster: 'room-orders',
  });
  expect(() => nameIn(new URL('http://a/#room=Se-cr_et'))).toThrow('is for a private room');
});

test.each([
  'room',
  'room=',
  'Room=abc',
  'room%3Dabc',
  'a=b&room=abc',
  'room&a',
  `room ${'s'.repeat(43)}`,
])('a malformed private link is not treated as a public room: #%s', (hash) => {
  expect(read(`http://a/#${hash}`).secret).not.toBeNull();
});

test.each([
  ['', 2],
  ['peers=0', 0],
  ['peers=4', 4],
  ['peers=-1', 2],
  ['peers=', 2],
])('the page starts with peers unless the URL says otherwise: %j', (query, peers) => {
  expect(read(`http://a/?${query}`).peers).toBe(peers);
});

test('query parameters override individual picture settings', () => {
  expect(read('http://a/').picture).toEqual(LARGE_PICTURE);
  const { picture } = read('http://a/?picture=small&iterations=7&tile=16');
  expect(picture).toEqual({
    ...LARGE_PICTURE,
    width: 256,
    height: 192,
    tileSize: 16,
    iterations: 7,
  });
});

test.each([
  'width=1',
  'width=1e9',
  'width=4096',
  'tile=0',
  'iterations=-1',
  'iterations=x',
  'height=',
])('out-of-range settings fall back to the default picture: %s', (query) => {
  expect(read(`http://a/?${query}`).picture).toEqual(LARGE_PICTURE);
  expect(read(`http://a/?${query}`).mistake).toContain('out of range');
});

test.each(['-1', '7', 'two'])('a number of peers that is out of range is reported: %s', (peers) => {
  expect(read(`http://a/?peers=${peers}`).mistake).toContain('0 to 6 peers');
  expect(read('http://a/?peers=6').mistake).toBeNull();
});
