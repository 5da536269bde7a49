import { describeStories } from './stories.ts';

describeStories('hocuspocus-3', 'tabs');
