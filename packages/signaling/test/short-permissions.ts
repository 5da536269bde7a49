/** Makes a printed `authorize` grant two seconds instead of five minutes. */
export const withShortPermissions = (code: string): string => code.replace('300_000', '2000');
