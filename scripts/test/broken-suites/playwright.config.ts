import { defineConfig } from '@playwright/test';
import real from '../../../demo/playwright.config.ts';

export default defineConfig({ reporter: real.reporter ?? [], testMatch: 'endless-spec.ts' });
