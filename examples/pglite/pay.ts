import { transaction } from './pglite.ts';

export const CREDIT = 'update account set balance = balance + $2 where name = $1';

export function pay(from: string, to: string, amount: number) {
  return transaction(async (tx) => {
    await tx.query(CREDIT, [to, amount]);
    await tx.query(CREDIT, [from, -amount]); // an overdraft rejects with the code 23514
  });
}
