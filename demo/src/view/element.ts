/** Returns the element with this ID, or throws if there is none. */
export function byId<E extends Element = HTMLElement>(id: string): E {
  const element = document.getElementById(id);
  if (!element) throw new Error(`The page has no element #${id}.`);
  return element as unknown as E;
}

type Attributes = Readonly<Record<string, string | number | boolean | undefined>>;

export function html<Name extends keyof HTMLElementTagNameMap>(
  name: Name,
  attributes: Attributes = {},
  ...children: (Node | string)[]
): HTMLElementTagNameMap[Name] {
  const element = document.createElement(name);
  setAttributes(element, attributes);
  element.append(...children);
  return element;
}

export function svg<Name extends keyof SVGElementTagNameMap>(
  name: Name,
  attributes: Attributes = {},
  ...children: (Node | string)[]
): SVGElementTagNameMap[Name] {
  const element = document.createElementNS('http://www.w3.org/2000/svg', name);
  setAttributes(element, attributes);
  element.append(...children);
  return element;
}

/**
 * `undefined` and `false` remove an attribute. Skips unchanged values, because setting one makes
 * the browser recompute styles, and repaint an SVG.
 */
export function setAttributes(element: Element, attributes: Attributes): void {
  for (const [name, value] of Object.entries(attributes)) {
    const text = value === true ? '' : String(value);
    if (value === undefined || value === false) element.removeAttribute(name);
    else if (element.getAttribute(name) !== text) element.setAttribute(name, text);
  }
}

/** Skips unchanged text to preserve selections and avoid repeated screen reader announcements. */
export function setText(element: Element, text: string): void {
  if (element.textContent !== text) element.textContent = text;
}

/**
 * Reconciles the children of `parent` with `keys`. Existing elements are reused, so they keep their
 * focus and transitions.
 */
export function keyed<E extends Element>(
  parent: Element,
  keys: readonly string[],
  make: (key: string) => E,
): E[] {
  const present = new Map(
    [...parent.children].map((child) => [child.getAttribute('data-key'), child]),
  );
  for (const [key, child] of present) if (key === null || !keys.includes(key)) child.remove();
  return keys.map((key, index) => {
    const element = (present.get(key) as E | undefined) ?? make(key);
    setAttributes(element, { 'data-key': key });
    if (parent.children[index] !== element)
      parent.insertBefore(element, parent.children[index] ?? null);
    return element;
  });
}
