import { describeStories } from './stories.ts';

describeStories('y-websocket', 'plain');
