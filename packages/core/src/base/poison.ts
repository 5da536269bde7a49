/**
 * Whether a call has outlived so many leaders that it is probably what takes them down (L17, R7a).
 */
export function isPoison(lostLeaders: number, hasLastHung: boolean): boolean {
  return lostLeaders >= (hasLastHung ? MAX_HUNG_LEADERS : MAX_LOST_LEADERS);
}

const MAX_HUNG_LEADERS = 2;
export const MAX_LOST_LEADERS = 3;
