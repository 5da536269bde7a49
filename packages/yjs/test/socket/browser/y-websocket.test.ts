import { describeStories } from './stories.ts';

describeStories('y-websocket', 'tabs');
