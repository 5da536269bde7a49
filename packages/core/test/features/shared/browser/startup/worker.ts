import { expose } from '../../../../../src/features/shared/index.ts';

export default expose(() => {
  // Blocks until the test's server answers.
  const request = new XMLHttpRequest();
  request.open('GET', '/migrate', false);
  request.send();
  return { ping: () => 'pong' };
});
