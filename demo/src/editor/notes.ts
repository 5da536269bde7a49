import { SAMPLES } from '../../backend/samples.mjs';

export const NOTES = Object.keys(SAMPLES);
export const FIRST_NOTE = 'Picnic';
