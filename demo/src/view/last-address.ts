// Points each link in the navigation at the address that its page last had in this tab, so that a
// visitor returns to the same board or room. A fragment, which may be a secret, stays with its
// page.

function updateLinks(): void {
  // A page that could not start hides this link. Its address would only lead back to the error.
  const hasFailed = document.getElementById('another-tab')?.hidden;
  const suffix = hasFailed ? '' : location.search + location.hash;

  for (const link of document.querySelectorAll<HTMLAnchorElement>('.masthead .pages a')) {
    if (link.hasAttribute('aria-current')) link.href = link.pathname + suffix;
    link.href = lastAddressOf(link);
  }
}

/** Saves the current page's address, or loads that of another page. */
function lastAddressOf(link: HTMLAnchorElement): string {
  const key = `last address of ${link.pathname}`;
  try {
    if (link.hasAttribute('aria-current')) sessionStorage.setItem(key, link.href);
    return sessionStorage.getItem(key) ?? link.href;
  } catch {
    // Storage is blocked, so the link opens its page afresh.
    return link.href;
  }
}

// A frame shares its tab's storage, and would overwrite the address of the page around it.
if (window === top) {
  updateLinks();
  // A page can change its address without an event, as a new board does.
  for (const type of ['pageshow', 'pagehide', 'click']) addEventListener(type, updateLinks);
}
