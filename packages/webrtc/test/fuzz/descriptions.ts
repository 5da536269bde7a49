import type { Dice } from '../../../../test-support/fuzz/dice.ts';

/** Returns a browser-like SDP description with random values. */
export function description(dice: Dice) {
  return [
    'v=0',
    `o=- ${dice.below(2 ** 52)} 2 IN IP4 127.0.0.1`,
    's=-',
    't=0 0',
    'a=group:BUNDLE 0',
    'a=msid-semantic: WMS',
    'm=application 9 UDP/DTLS/SCTP webrtc-datachannel',
    'c=IN IP4 0.0.0.0',
    'a=ice-ufrag:o3P4',
    'a=ice-pwd:PvShww0otAAISGOWme0qeexU',
    'a=ice-options:trickle',
    `a=fingerprint:sha-256 ${fingerprint(dice)}`,
    'a=setup:actpass',
    'a=mid:0',
    'a=sctp-port:5000',
    'a=max-message-size:262144',
    '',
  ].join('\r\n');
}

export function candidate(dice: Dice) {
  const port = 1024 + dice.below(60_000);
  return {
    candidate: `candidate:${dice.below(2 ** 32)} 1 udp 2122194687 192.0.2.2 ${port} typ host ufrag o3P4`,
    sdpMid: '0',
    sdpMLineIndex: 0,
  };
}

function fingerprint(dice: Dice) {
  const hex = Buffer.from(dice.bytes(32)).toString('hex').toUpperCase();
  return hex.replace(/..(?!$)/g, '$&:');
}
