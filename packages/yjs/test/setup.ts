// Vitest runs this before each file, so the clock is changed before any of them loads lib0.
import './virtual-platform.ts';
