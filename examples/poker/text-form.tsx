interface Props {
  label: string;
  button: string;
  maxLength: number;
  onSubmit: (text: string) => unknown;
}

export function TextForm({ label, button, maxLength, onSubmit }: Props) {
  const submit = (form: FormData) => {
    const text = String(form.get('text')).trim();
    if (text) onSubmit(text);
  };
  return (
    <form className="text-form" action={submit}>
      <input
        name="text"
        aria-label={label}
        placeholder={label}
        maxLength={maxLength}
        autoComplete="off"
        required
      />
      <button type="submit" className="button primary">
        {button}
      </button>
    </form>
  );
}
