import { showChat } from '../chat-page.ts';
import { chat, messages } from './chat.ts';

showChat({ chat, messages });
