export const INPUT = { sql: 'select * from orders where id = ?', params: [7, 'seven'] };

/** Returns calls per second with `parallel` calls in flight. */
export async function measureRate(echo, count, parallel) {
  const begun = performance.now();
  let left = count;
  const work = async () => {
    while (left > 0) {
      left -= 1;
      await echo(INPUT);
    }
  };
  await Promise.all(Array.from({ length: parallel }, work));
  return (1000 * count) / (performance.now() - begun);
}
