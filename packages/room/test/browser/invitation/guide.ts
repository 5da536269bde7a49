import { readSnippet } from '../../../../../test-support/snippet.mjs';

export const guide = (marker: string) => readSnippet('docs/guide/invitations.md', marker);
