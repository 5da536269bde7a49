import { useRef, useState } from 'react';

export function Invitation({ link, hint }: { link: string; hint: string }) {
  const input = useRef<HTMLInputElement>(null);
  const [isCopied, setCopied] = useState(false);
  const copy = () => {
    input.current?.select();
    // `navigator.clipboard` is unavailable on plain HTTP, which other devices use.
    setCopied(document.execCommand('copy'));
  };
  return (
    <section className="card invite" aria-labelledby="invite-title">
      <h2 id="invite-title">Invite someone</h2>
      <p>
        <input ref={input} aria-label="Invitation link" readOnly value={link} />
        <button type="button" className="button small" onClick={copy}>
          {isCopied ? 'Copied' : 'Copy'}
        </button>
      </p>
      <p className="quiet">{hint}</p>
    </section>
  );
}
