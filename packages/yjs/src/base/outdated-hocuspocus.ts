export function outdatedHocuspocusError(operation: string): TypeError {
  return new TypeError(
    `${operation}: this HocuspocusProvider is older than version 4, which is the oldest that Doyen supports. Upgrade @hocuspocus/provider and @hocuspocus/server.`,
  );
}
