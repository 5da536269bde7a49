import { socketUrl } from '../address.ts';

export const hasWebRtc = typeof RTCPeerConnection !== 'undefined';
export const signaling = socketUrl(new URL(location.href), 'v1');
