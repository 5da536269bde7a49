/** The panel's style sheet. It sets its own background, so it is legible on any page. */
export const STYLE = `
:host { all: initial; display: block; min-width: 0; }
section {
  --back: #fff; --text: #1c1f26; --quiet: #596070; --line: #d9dce3; --accent: #2350c8; --error: #b3261e;
  color-scheme: light dark; box-sizing: border-box; overflow: auto; overflow-wrap: anywhere;
  border: 1px solid var(--line); border-radius: 12px;
  background: var(--back); color: var(--text); font: 13px/1.45 system-ui, sans-serif;
}
@media (prefers-color-scheme: dark) {
  section { --back: #191c23; --text: #e9ebf0; --quiet: #a3aab9; --line: #353b48; --accent: #9db8ff; --error: #ffaaa3; }
}
.floating {
  position: fixed; right: 12px; bottom: 12px; z-index: 2147483647;
  max-width: calc(100vw - 24px); max-height: 70vh; box-shadow: 0 4px 20px #0003;
}
.floating [open] { width: 440px; max-width: 100%; }
summary { padding: 10px 16px; border-radius: 12px; outline-offset: -3px; font-weight: 600; cursor: pointer; }
:focus-visible { outline: 2px solid var(--accent); }
.node, details > p { padding: 12px 16px; border-top: 1px solid var(--line); }
h2, p { margin: 0; }
h2 { font-size: 15px; }
.actions { display: flex; flex-wrap: wrap; align-items: center; gap: 4px 10px; margin-top: 8px; }
button {
  padding: 5px 10px; border: 1px solid var(--accent); border-radius: 6px; outline-offset: 2px;
  background: var(--accent); color: var(--back); font: inherit; cursor: pointer;
}
button[aria-disabled=true] { border-color: var(--line); background: none; color: var(--quiet); cursor: not-allowed; }
table { width: 100%; margin-top: 12px; border-collapse: collapse; table-layout: fixed; color: inherit; font: inherit; font-variant-numeric: tabular-nums; }
caption { font-weight: 600; text-align: left; }
th, td { padding: 3px 8px 3px 0; font-weight: 400; text-align: left; vertical-align: top; }
th:first-child { width: 40%; }
th:nth-child(3) { width: 22%; }
td { border-top: 1px solid var(--line); }
.node { container-type: inline-size; }
@container (width < 360px) {
  table { table-layout: auto; overflow-wrap: normal; font-size: 12px; }
  tr > :last-child { padding-right: 0; }
  th:nth-child(n) { width: auto; }
}
th, .quiet { color: var(--quiet); }
.error { color: var(--error); }
`;
