import { describeStories } from './stories.ts';

describeStories('hocuspocus', 'plain');
