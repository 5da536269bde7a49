import { describeStories } from './stories.ts';

describeStories('hocuspocus', 'tabs');
