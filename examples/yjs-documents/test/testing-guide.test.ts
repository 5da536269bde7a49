// @vitest-environment jsdom
import './app-test.tsx';
