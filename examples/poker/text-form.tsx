import { useState } from 'react';
import { restButtons } from './use-press.ts';

interface Props {
  label: string;
  button: string;
  maxLength: number;
  onSubmit: (text: string) => unknown;
}

export function TextForm({ label, button, maxLength, onSubmit }: Props) {
  const [isBlank, setBlank] = useState(false);
  const submit = (form: FormData) => {
    const text = String(form.get('text')).trim();
    setBlank(!text);
    if (!text) return;
    restButtons();
    onSubmit(text);
  };
  return (
    <form className="text-form" action={submit} onChange={() => setBlank(false)}>
      <input
        name="text"
        aria-label={label}
        aria-invalid={isBlank}
        placeholder={label}
        maxLength={maxLength}
        autoComplete="off"
      />
      {/* The second click of a double click would submit the emptied form. */}
      <button
        type="submit"
        className="button primary"
        onClick={(event) => event.detail > 1 && event.preventDefault()}
      >
        {button}
      </button>
      {isBlank && <p role="alert">{label} cannot be blank.</p>}
    </form>
  );
}
