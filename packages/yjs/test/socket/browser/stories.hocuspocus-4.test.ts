import { describeStories } from './stories.ts';

describeStories('hocuspocus-4', 'tabs');
