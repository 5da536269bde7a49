import type { Poker } from './table.tsx';
import { TextForm } from './text-form.tsx';
import { usePress } from './use-press.ts';

export function Stories({ preview, actions }: Poker) {
  const press = usePress();
  const { round } = preview;
  // After a merge, one side can have accepted an estimate while the other has voted again.
  const stories = preview.stories.map((story) =>
    story.id === round?.story ? { ...story, estimate: null } : story,
  );
  const total = stories.reduce((sum, { estimate }) => sum + (estimate ?? 0), 0);
  return (
    <section className="card stories" aria-labelledby="stories-title">
      <h2 id="stories-title">
        Stories <span className="quiet">{total} points so far</span>
      </h2>
      <ol>
        {stories.map(({ id, title, estimate }, index) => (
          <li key={id} aria-current={id === round?.story}>
            <span className={estimate ? 'estimate known' : 'estimate'}>{estimate ?? '?'}</span>
            <span className="title">{title}</span>
            <button
              type="button"
              aria-label={`Move to the top: ${title}`}
              disabled={index === 0}
              {...press(() => actions.moveToTop(id))}
            >
              ↑
            </button>
            <button
              type="button"
              aria-label={`Remove: ${title}`}
              {...press(() => actions.remove(id))}
            >
              ×
            </button>
          </li>
        ))}
      </ol>
      <TextForm label="New story" button="Add" maxLength={120} onSubmit={actions.add} />
    </section>
  );
}
